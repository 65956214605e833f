"""A drain that is held while the services restart under a policy with another hash."""

from contextlib import closing

import pytest

from tests.scenarios.drains.site import DrainSite


@pytest.mark.parametrize("cancelled", [False, True])
def test_held_drain_of_another_policy_is_finished_or_rolled_back(cancelled):
    site = DrainSite().add(pdb={"minAvailable": 1})
    with closing(site.cluster):
        before = site.start().names()
        first_hash = site.policy.current.hash
        drain = site.drain()
        site.run(3)
        assert len(site.detached()) == 1
        if cancelled:
            drain.uncordon()

        site.kill_leader()
        site.kill_webhooks()
        site.set_policy(eviction={"maxRecords": 4000})
        site.start_webhooks()
        site.start_leader()
        site.run(90)

        assert site.policy.current.hash != first_hash
        assert (site.gaps, site.detached(), len(site.pods())) == ({}, [], 1)
        assert site.hold().outcome == ("cancelled" if cancelled else "replaced")
        assert site.names() == before if cancelled else drain.took
