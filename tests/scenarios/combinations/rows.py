"""A few set-ups among which every pair of values occurs. `test_rows.py` proves that."""

from tests.scenarios.combinations.setups import Setup

_TABLE = """
    prometheus-15s  webhook             Deployment  missed     first-15-minutes
    prometheus-15s  base                CronJob     sensitive  overload
    prometheus-15s  control-plane-host  Deployment  none       new-leader
    prometheus-15s  service             CronJob     met        restart
    prometheus-15s  service             Deployment  sensitive  lost-scrape
    prometheus-15s  control-plane-host  CronJob     missed     slow-source
    prometheus-15s  base                Deployment  met        lossy-source
    prometheus-30s  service             CronJob     none       first-15-minutes
    prometheus-30s  webhook             Deployment  met        overload
    prometheus-30s  base                CronJob     missed     new-leader
    prometheus-30s  control-plane-host  Deployment  sensitive  restart
    prometheus-30s  webhook             CronJob     none       lost-scrape
    prometheus-30s  base                Deployment  none       slow-source
    prometheus-30s  webhook             CronJob     sensitive  lossy-source
    prometheus-60s  control-plane-host  CronJob     met        first-15-minutes
    prometheus-60s  service             Deployment  missed     overload
    prometheus-60s  webhook             CronJob     sensitive  new-leader
    prometheus-60s  base                Deployment  none       restart
    prometheus-60s  base                CronJob     met        lost-scrape
    prometheus-60s  service             Deployment  sensitive  slow-source
    prometheus-60s  control-plane-host  Deployment  missed     lossy-source
    metrics-server  base                Deployment  sensitive  first-15-minutes
    metrics-server  control-plane-host  Deployment  none       overload
    metrics-server  service             Deployment  met        new-leader
    metrics-server  webhook             Deployment  missed     restart
    metrics-server  control-plane-host  Deployment  missed     lost-scrape
    metrics-server  webhook             Deployment  met        slow-source
    metrics-server  service             Deployment  none       lossy-source
    kubelet         webhook             Deployment  met        first-15-minutes
    kubelet         control-plane-host  Deployment  sensitive  overload
    kubelet         base                Deployment  missed     new-leader
    kubelet         service             Deployment  none       restart
    kubelet         base                Deployment  met        lost-scrape
    kubelet         webhook             Deployment  sensitive  slow-source
    kubelet         service             Deployment  missed     lossy-source
    prometheus-15s  descheduler         Deployment  none       first-15-minutes
    prometheus-30s  descheduler         CronJob     met        overload
    prometheus-60s  descheduler         Deployment  missed     new-leader
    metrics-server  descheduler         CronJob     sensitive  restart
    kubelet         descheduler         Deployment  none       lost-scrape
    prometheus-15s  descheduler         CronJob     met        slow-source
    prometheus-30s  descheduler         Deployment  missed     lossy-source
    metrics-server  webhook             CronJob     missed     overload
    kubelet         service             CronJob     sensitive  restart
"""
ROWS = [Setup(*line.split()) for line in _TABLE.strip().splitlines()]
