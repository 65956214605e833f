"""Converts the public sources of the traces into the files that `traces.py` reads."""

import re
import tarfile
from collections import defaultdict
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final

import click
import numpy as np

from evaluation.recorded.traces import SLOTS_PER_DAY, STEP, MissingTraceError, UsageTrace, save_trace, trace_path

_GOOGLE_FILE: Final = re.compile(r"vm_(\d+)_([1-9]|10)$")  # job and day
_GOOGLE_DAYS: Final = 10
_PLANETLAB_DAYS: Final = ("20110411", "20110412")
_BITBRAINS_DAYS: Final = 15
_PER_PERCENT: Final = 10  # traces are stored in thousandths


def read_google(archive: Path) -> UsageTrace:
    """Join the days of each job. A file has a line per slot, with the percentages of CPU and memory."""
    jobs: dict[str, dict[int, list[float]]] = defaultdict(dict)
    with tarfile.open(archive) as files:
        for member in files:
            if (found := _GOOGLE_FILE.search(member.name)) and (file := files.extractfile(member)):
                jobs[found[1]][int(found[2])] = [float(line.split()[0]) for line in file if line.strip()]
    kept = [days for _, days in sorted(jobs.items()) if len(days) > 1]
    use = np.full((len(kept), _GOOGLE_DAYS, SLOTS_PER_DAY), np.nan)
    for row, days in zip(use, kept, strict=True):
        for day, percentages in days.items():
            row[day - 1, : len(percentages)] = percentages[:SLOTS_PER_DAY]
    return UsageTrace(use=_PER_PERCENT * use.reshape(-1, _GOOGLE_DAYS * SLOTS_PER_DAY), request=np.zeros(len(kept)))


def read_planetlab(folder: Path) -> UsageTrace:
    """Join the two days of the VMs that ran on both. A file has a line per slot, with the percentage of CPU."""
    days = [folder / day for day in _PLANETLAB_DAYS]
    names = sorted(set.intersection(*({file.name for file in day.iterdir()} for day in days)))
    use = np.array([np.concatenate([np.loadtxt(day / name)[:SLOTS_PER_DAY] for day in days]) for name in names])
    return UsageTrace(use=_PER_PERCENT * use, request=np.zeros(len(names)))


def read_bitbrains(folder: Path) -> UsageTrace:
    """Put the first 15 days of each VM on one grid, in millicores. Its cores are its request."""
    # The columns are the time in seconds (although the header says ms), the cores, and the percentage of them in use.
    tables = [
        np.loadtxt(file, delimiter=";", skiprows=1, usecols=(0, 1, 4), ndmin=2) for file in sorted(folder.glob("*.csv"))
    ]
    start, slots = min((table[0, 0] for table in tables), default=0), _BITBRAINS_DAYS * SLOTS_PER_DAY
    use, request = np.full((len(tables), slots), np.nan), np.zeros(len(tables))
    middles = start + STEP * (np.arange(slots) + 0.5)
    for row, table in enumerate(tables):
        times, cores, percentages = table.T
        # The VMs' clocks drift, so each slot takes the newest sample up to its middle, unless one was skipped.
        at = np.searchsorted(times, middles) - 1
        running = (at >= 0) & (middles - times[at] < 1.5 * STEP) & (cores[at] > 0)
        use[row, running] = (_PER_PERCENT * cores * percentages)[at[running]]
        request[row] = 1000 * cores[at[running]].max(initial=0)
    return UsageTrace(use=use[request > 0], request=request[request > 0])


_READERS: Final[Mapping[str, Callable[[Path], UsageTrace]]] = {
    "google": read_google,
    "bitbrains": read_bitbrains,
    "planetlab": read_planetlab,
}


@click.command()
@click.argument("name", type=click.Choice([*_READERS]))
@click.argument("source", type=click.Path(exists=True, path_type=Path))
def main(*, name: str, source: Path) -> None:
    """Write $BAYPLAN_DATA/usage/NAME.npz from a downloaded SOURCE.

    \b
    google     GCD_VMs.tar.gz of github.com/HiPro-IT/CPU-and-Memory-resource-usage-from-Google-Cluster-Data
    bitbrains  the folder rnd/2013-8 of GWA-T-12, from the Grid Workloads Archive
    planetlab  a clone of github.com/beloglazov/planetlab-workload-traces
    """  # noqa: D301  # click keeps the lines after \b
    try:
        path, trace = trace_path(name), _READERS[name](source)
        if not len(trace.use):
            raise click.ClickException(f"expected {name} series in {source}, got none; see --help")
        save_trace(trace, path)
    except MissingTraceError as error:
        raise click.ClickException(str(error)) from error
    except (OSError, ValueError, tarfile.TarError) as error:
        raise click.ClickException(f"cannot convert {source}: {error}") from error
    click.echo(f"{path}: {len(trace.use)} series of {trace.use.shape[1] // SLOTS_PER_DAY} days")


if __name__ == "__main__":
    main()
