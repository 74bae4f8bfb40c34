"""Prints the median of each system's highest sustained rates, against the floor's."""

import csv
import statistics
import sys
from pathlib import Path


def main(results: Path) -> None:
    """Reads the rows that the search of run.py has marked as its result."""
    rounds: dict[str, list[float]] = {}
    with results.open(newline="") as file:
        for row in csv.DictReader(file):
            if row["note"] == "max":
                system = row["system"].removesuffix(".json")
                rounds.setdefault(system, []).append(float(row["rate"]))
    rates = {system: statistics.median(each) for system, each in rounds.items()}
    if not rates:
        sys.exit("no system sustained any rate")
    for system, rate in rates.items():
        ratio = f", {rate / rates['floor']:.2f} of the floor" if "floor" in rates else ""
        each = ", ".join(f"{one:.0f}" for one in rounds[system])
        print(f"{system}: {rate:.0f} per second{ratio} (rounds: {each})")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
