# Mutants that change no behaviour, by function and change as a run prints them. The reasons are model-labelled.
descheduler/plans/execution/guard.py::GuardedEvictor._halted:
  "candidate = Candidate(pod=pod, [-node=pod.node or '',-]{+node=pod.node,+} rule=purpose_of(self.guard.plan.trigger).name, reason='') refusal":
    A plan's victim always has a node.
policies/drains/holds.py::_after_leaving:
  "min(context.now, *(pod.ready_since or [-0.0-]{+1.0+} for pod in":
    Both times are in 1970, before any hold.
policies/drains/holds.py::_failures:
  "state.context new = [-context.cluster.pods.get(hold.replacement_uid or '')-]{+context.cluster.pods.get(hold.replacement_uid)+} workload = _workload(hold,":
    No pod has either UID.
policies/surge/replacement.py::_stands_by:
  "and (condition.since or [-0.0)-]{+1.0)+} <= first_status for":
    Both times are in 1970, before any pod's start.
policies/eviction/checks/history.py::cool_down_seconds:
  "if rest >= [-cool_down.max or cool_down.factor == 1:-]{+cool_down.max:+} break rest *=":
    The loop then multiplies by 1.
policies/eviction/checks/limits.py::limits_never_allow:
  "for limit in [-written)) and (not all((limit.max for limit in sized)))-]{+sized))+}":
    The first half only saves time, as a share never lowers a limit.
policies/eviction/checks/workload.py::check_template:
  "else context.cluster.templates.get(pod.owner.uid) if [-pod.owner is None or-] template is None:":
    A pod without an owner has no template.
policies/eviction/checks/max_in_flight.py::most_at_once:
  "context)) if most [-<=-]{+<+} 1 or candidate.pod.constraints.spread:":
    With 1, the loop does not run, and 1 is returned too.
policies/plans/targets.py::PlanTargets._judge:
  "node = step.target [-or ''-] before = self.due[:self.due.index(step)]":
    Both callers pass only steps that have a target.
policies/surge/last_check.py::_check_spread:
  "if placed is [-None or not placed.constraints.spread:-]{+None:+} return None occupancy":
    It only saves time, as the filter rejects no node for a pod without constraints.
policies/eviction/verdict/nodes.py::_other_platforms:
  "forecast.replacements.of(pod).constraints if pod.node {+or True+} else pod.constraints return":
    A pending pod only gains its scheduler profile's rules, from which no platform is read.
