"""Services in every state, as a descheduler would report them."""

from policies.values.tolerances import CurvePoint, Service, Tolerances
from tests.builders import NOW

WEB = Service(
    objective="p99 <= 250ms",
    worst="p99 410 ms against 250",
    measured=3,
    missing=1,
    crowded=1,
    tolerates=0.7,
    curve=(CurvePoint(0.4, -1.0, 20), CurvePoint(0.65, -0.2, 11), CurvePoint(0.85, 0.5, 4)),
)
WEB_TEXT = "p99 410 ms against 250; this service does well on nodes below 70% CPU"
EVIDENCE = "met at 40% to 65% CPU (31 samples), missed at 85% CPU (4 samples)"
KNOWN = Tolerances(
    at=NOW,
    services={
        "default/api": Service(objective="p95 <= 80ms", worst="p95 20 ms against 80", measured=2, tolerates=0.3),
        "default/cart": Service(problem="expected one objective, got '<b>\x1b[2J\nfast'"),
        "default/web": WEB,
    },
    suspects={"n2": NOW + 7200, "n3": NOW - 1},
)
