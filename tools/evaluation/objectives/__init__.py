"""Do services meet their objectives on recorded load? See docs/measurements/methods.md."""
