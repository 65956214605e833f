"""A filter call is taken for a sample only if it has a sample's size, and its scheduler has not offered more."""

import pytest

from extender.samples import SampleRecogniser


def is_sample(recogniser, offered, *, nodes=1000, now=0, scheduler="default-scheduler"):
    return recogniser.is_sample(scheduler, offered=offered, nodes=nodes, now=now)


@pytest.mark.parametrize(("nodes", "offered"), [(101, 100), (300, 144), (1000, 100), (1000, 420), (5000, 500)])
def test_smallest_and_default_samples_are_recognised(nodes, offered):
    assert is_sample(SampleRecogniser(), offered, nodes=nodes)


@pytest.mark.parametrize(("nodes", "offered"), [(100, 100), (1000, 99), (1000, 300), (1000, 1000)])
def test_other_sizes_are_all_nodes_that_fit(nodes, offered):
    assert not is_sample(SampleRecogniser(), offered, nodes=nodes)


def test_default_sample_is_recognised_before_the_scheduler_knows_a_new_node():
    assert is_sample(SampleRecogniser(), 429, nodes=1000)  # 43% of 999


def test_default_size_is_no_sample_for_ten_minutes_after_the_same_scheduler_offered_clearly_more():
    recogniser = SampleRecogniser()
    is_sample(recogniser, 1000)

    assert not is_sample(recogniser, 420, now=599)
    assert is_sample(recogniser, 420, now=599, scheduler="other")
    assert is_sample(recogniser, 420, now=600)


def test_a_burst_of_new_nodes_does_not_end_the_recognition():
    recogniser = SampleRecogniser()
    is_sample(recogniser, 441)  # the scheduler already knows 50 more

    assert is_sample(recogniser, 441, nodes=1050)
