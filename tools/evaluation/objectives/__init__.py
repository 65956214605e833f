"""Do services meet their objectives on recorded load? See docs/evaluation/objectives.md."""
