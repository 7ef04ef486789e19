"""Makes random histories by Proxmox's API and by hand, undoes some of their changes, and lets Proxmox judge.

It overwrites /etc/pve of a fresh test cluster; docs/internals/testing.md says what that needs.
Exit status: 0 if no verdict is a fault (those in capitals), 1 if one is, 2 if it could not be tried.
"""

import argparse
import difflib
import subprocess
import sys
import time

import service
from api import Api, Rejected
from clients import Shell, Web
from cluster import Cluster
from history import HalfDone, History
from journal import Journal
from judge import FAULTS, Judge, Verdict
from report import Report
from state import State, changed_files
from tab import Tab
from undoing import Attempt, Clients, Undoing


def play(cluster: Cluster, clients: Clients, seed: int, undo_count: int, report: Report) -> None:
    """Judges the attempts of one history, as long as a replay can lead to their state."""
    cluster.reset()
    history = History(cluster, Journal(clients.shell.program), seed)
    try:
        history.make()
    except HalfDone as why:
        print(f"seed {seed} is left out: {why}")
        return
    # All undos come first, because a replay is history, too.
    attempts = Undoing(clients, history, seed).undo_some(undo_count)
    judge = Judge(history)
    for attempt in attempts:
        verdict, reasons = judge.judge(attempt)
        done = history.steps[attempt.step]
        report.add(done, attempt, verdict)
        earlier = ",".join(str(step + 1) for step in sorted(attempt.undone_before)) or "none"
        print(
            f"{verdict.value:20}seed {seed}, step {attempt.step + 1} after {earlier}, {attempt.way}: {done.step.text!r}"
        )
        if verdict != Verdict.RIGHT or reasons:
            print(*("    " + line for line in reasons + attempt.output.splitlines()), sep="\n")
        if verdict in (*FAULTS, Verdict.POSSIBLE):
            print_details(history, attempt)
        if verdict in (Verdict.WRONG, Verdict.HALF):
            return


def print_details(history: History, attempt: Attempt) -> None:
    for index, done in enumerate(history.steps):
        print(
            f"    {index + 1:2} {done.actor.value}: {done.step.text!r}{' (undone)' * (index in attempt.undone_before)}"
        )
    done = history.steps[attempt.step]
    print_difference("the step", done.before, done.after)
    print_difference("the undo", attempt.before, attempt.after)


def print_difference(name: str, before: State, after: State) -> None:
    for path in sorted(changed_files(before, after)):
        old, new = (dict(state.files).get(path, b"").decode(errors="replace").splitlines() for state in (before, after))
        lines = list(difflib.unified_diff(old, new, lineterm="", n=1))[2:]
        print(f"    {name}: {path}", *lines, sep="\n        ")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser("walk", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seed", type=int, help="that of the first history")
    parser.add_argument("histories", type=int)
    parser.add_argument("--scratch", required=True, help="a directory that both nodes share")
    parser.add_argument("--program", default="jpmxcfs")
    parser.add_argument("--perl", default="perl", help="with the options that load Proxmox's modules and the stand-ins")
    parser.add_argument("--undos", type=int, default=10, help="in each history")
    parser.add_argument("--tab", type=float, default=0.3, help="the share of undos that try the tab first")
    parser.add_argument("--web", type=float, default=0, help="the share of the others that use the web UI's API")
    parser.add_argument("--minutes", type=float, default=float("inf"), help="begin no history after this time")
    return parser.parse_args()


def main() -> int:
    options = parse_options()
    end = time.monotonic() + options.minutes * 60
    report = Report()
    try:
        service.start()
        cluster = Cluster(Api(options.perl), options.scratch)
        web = Web(options.program) if options.web else None
        clients = Clients(Shell(options.program), Tab(cluster.api), web, options.tab, options.web)
        for seed in range(options.seed, options.seed + options.histories):
            if time.monotonic() > end:
                break
            play(cluster, clients, seed, options.undos, report)
            sys.stdout.flush()
    except (Rejected, OSError, subprocess.CalledProcessError) as failure:
        report.print()
        print("walk: not tried to the end:", failure, file=sys.stderr)
        return 2
    report.print()
    return 1 if report.has_fault() else 0 if report.undo_count() else 2


if __name__ == "__main__":
    sys.exit(main())
