"""Parts B and C of the evaluation: soft limits, buoyancy and other deschedulers under contention."""
