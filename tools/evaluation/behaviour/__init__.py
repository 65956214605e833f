"""Records what the services do in seeded runs, to show that a restructuring changes none of it."""
