"""Makes random histories through Proxmox's API, undoes some of their changes, and lets Proxmox judge the results.

It overwrites /etc/pve of a fresh test cluster; CONTRIBUTING.md says what that needs.
Exit status: 0 if no undo was wrong or half-applied, 1 if one was, 2 if it could not be tried.
"""

import argparse
import subprocess
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Iterator

from administrator import Administrator
from api import Api, Rejected
from cluster import Cluster, now_millis
from judge import Judge, Verdict
from undoing import Undoing

FAULTS = (Verdict.WRONG, Verdict.HALF)
TOTALS = ("all undos", "the last change", "an earlier change", "an ordinary day", "advice")


def play(cluster: Cluster, seed: int, options: argparse.Namespace) -> Iterator[tuple[list[str], Verdict]]:
    """Yields the rows of the table that each attempt counts for, and its verdict; up to the first fault."""
    cluster.reset()
    begin_millis = now_millis()
    administrator = Administrator(cluster.api, cluster.states.storages, seed)
    try:
        history = cluster.make_history(administrator)
    except Rejected as why:
        print(f"seed {seed} is left out: {why}")
        return
    # All undos come first, because a replay is history, too.
    attempts = Undoing(options.program, cluster, history, begin_millis).undo_some(options.undos, administrator.random)
    judge = Judge(cluster, history)
    for attempt in attempts:
        verdict, reasons = judge.judge(attempt)
        done = history[attempt.step]
        subject = f"seed {seed}, {'advice for ' * attempt.is_advice}step {attempt.step + 1}"
        print(f"{verdict.value:20}{subject}: {done.step.text!r}")
        if verdict != Verdict.RIGHT or reasons:
            print(*("    " + line for line in reasons + attempt.output.splitlines()), sep="\n")
        rows = [done.kind, TOTALS[0], TOTALS[1 if attempt is attempts[0] else 2]] + [TOTALS[3]] * (seed % 2 == 0)
        yield [TOTALS[4]] if attempt.is_advice else rows, verdict
        if verdict in FAULTS:
            for index, done in enumerate(history):
                print(f"    {index + 1:2} {done.step.text}{' (undone before)' * (index in attempt.undone_before)}")
            return


def print_table(counts: dict[str, Counter[Verdict]]) -> None:
    print(f"\n{'':28} tried ", *(verdict.value for verdict in Verdict), sep="  ")
    for row in [*sorted(counts.keys() - set(TOTALS)), *TOTALS]:
        cells = (f"{counts[row][verdict]:{len(verdict.value)}}" for verdict in Verdict)
        print(f"{row:28} {counts[row].total():5} ", *cells, sep="  ")


def main() -> int:
    parser = argparse.ArgumentParser("walk", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seed", type=int, help="that of the first history")
    parser.add_argument("histories", type=int)
    parser.add_argument("--scratch", required=True, help="a directory that both nodes share")
    parser.add_argument("--program", default="jpmxcfs")
    parser.add_argument("--perl", default="perl", help="with the options that load Proxmox's modules and the stand-ins")
    parser.add_argument("--undos", type=int, default=6, help="in each history")
    parser.add_argument("--minutes", type=float, default=float("inf"), help="begin no history after this time")
    options = parser.parse_args()
    end = time.monotonic() + options.minutes * 60
    counts: dict[str, Counter[Verdict]] = defaultdict(Counter)
    try:
        cluster = Cluster(Api(options.perl), options.scratch)
        for seed in range(options.seed, options.seed + options.histories):
            if time.monotonic() > end:
                break
            for rows, verdict in play(cluster, seed, options):
                for row in rows:
                    counts[row][verdict] += 1
            sys.stdout.flush()
    except (Rejected, OSError, subprocess.CalledProcessError) as failure:
        print("walk: not tried:", failure, file=sys.stderr)
        return 2
    print_table(counts)
    if any(count[verdict] for count in counts.values() for verdict in FAULTS):
        return 1
    return 0 if counts[TOTALS[0]] else 2


if __name__ == "__main__":
    sys.exit(main())
