"""The screen's space goes to troubles before anything else."""

from bayplan.status.layout import MOST_LINES, Entry, Section, on_one_screen


def test_second_overloaded_node_does_not_give_way_to_other_sections():
    nodes = [Entry([name], ["what happens next", "its top user"]) for name in ("cpu-hot", "memory-hot")]
    trouble = Section(title="Overloaded nodes", entries=nodes, is_trouble=True)
    others = [Section(title=f"Section {number}", entries=[Entry(["row"], ["note"])]) for number in range(5)]

    lines = on_one_screen([Section(title="State: observing")], [trouble, *others])

    assert "  memory-hot" in lines
    assert len(lines) <= MOST_LINES
