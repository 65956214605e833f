"""Where the samples of real kernels are kept, and how they are given to promtool."""

from pathlib import Path

FOLDER = Path(__file__).parents[2] / "cases" / "kernels"
NODE, SPAN = "node-1", 120


def as_input(series, *, start):
    """Return a series for promtool, with a place for every second."""
    labels = ",".join(f'{name}="{value}"' for name, value in series["metric"].items())
    samples = {round(at - start): value for at, value in series["values"]}
    return {"series": f"{{{labels}}}", "values": " ".join(samples.get(second, "_") for second in range(SPAN + 1))}
