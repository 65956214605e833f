"""Reads the plans of a simulated cluster, and the Events that say why there is none."""

from sources.kube.custom_resources import decode_plan


def plans(shop):
    return [decode_plan(raw) for raw in shop.server.all("placementplans")]


def told(shop):
    return " ".join(one["message"] for one in shop.server.all("events", "shop") if one["reason"] == "NoPlan")


def said(shop):
    return " ".join(one.get("note") or one["message"] for one in shop.server.all("events") if one["reason"] == "NoPlan")
