"""Scrapes of counters, which show the mean load since the scrape before."""

from collections import defaultdict
from dataclasses import dataclass
from statistics import fmean

from simulator.memory import WORKING_SET
from simulator.prometheus import LATENCY, Scraper, SimulatedScrape


@dataclass(kw_only=True)
class CounterScraper(Scraper):
    """Scrapes every `interval` seconds what `truth` has measured more often."""

    truth: Scraper

    def lose_scrapes(self, node, count):
        """Leave a node out of the next scrapes."""
        self.silent[node] = self.scrapes[-1].at + (count + 0.5) * self.interval

    def measure(self, now):
        """Return the samples of the nodes that are not silenced, and of their pods."""
        latest = self.truth.scrapes[-1]
        since_last = [scrape for scrape in self.truth.scrapes[-20:] if scrape.at > now - self.interval] or [latest]
        silent_nodes = {node for node, until in self.silent.items() if until > now}
        places = {pod: node for pod, node in latest.places.items() if node not in silent_nodes}
        unscraped = silent_nodes | (latest.places.keys() - places.keys())

        seen = defaultdict(list)
        for scrape in since_last:
            for metric, samples in scrape.values.items():
                for name, value in samples.items():
                    seen[metric, name].append(value)

        values = {
            metric: {name: _summary(metric, seen[metric, name]) for name in samples if name not in unscraped}
            for metric, samples in latest.values.items()
        }
        return SimulatedScrape(at=now, values=values, places=places)


def _summary(metric, values):
    if metric.startswith(WORKING_SET):
        return values[-1]  # a gauge
    if metric == LATENCY:
        return max(values)  # a few slow seconds are enough to decide a p99
    return fmean(values)
