"""Undoes steps of a history with jpmxcfs, and follows the advice of each refusal as it is printed."""

import itertools
import json
import random
import re
import subprocess
from typing import NamedTuple

from api import NODES, Json
from cluster import STEP_COUNT, Cluster, Done, now_millis
from state import State

# Only a command of Proxmox takes these back.
OF_DATA = {
    "snapshot create",
    "snapshot delete",
    "vm_disk resize",
    "vm_disk move",
    "vm_disk reassign",
    "vm_disk destroy",
    "migration migrate",
    "sdn apply",
}
PROXMOX_COMMAND = re.compile(
    r"'((?:qm|pct) (?:migrate|delsnapshot|disk|move-volume|set|shutdown) [^']*)'(?: on (node\d))?"
)
CASCADE = re.compile(r"'jpmxcfs undo (\w+) --cascade'")
FIRST_OTHER = re.compile(r"in change (\w+); undo that one first")


class Attempt(NamedTuple):
    """An undo, or the advice of its refusal."""

    step: int
    is_advice: bool
    before: State
    after: State
    has_failed: bool
    output: str
    undone_before: frozenset[int]  # steps
    undone: frozenset[int]  # if it has worked


class Period(NamedTuple):
    """The time up to `end_millis`, in which steps were done or, by an attempt, undone."""

    end_millis: float
    steps: frozenset[int]
    is_attempt: bool


class Undoing:
    def __init__(self, program: str, cluster: Cluster, history: list[Done], begin_millis: float) -> None:
        self.program, self.cluster, self.history = program, cluster, history
        self.attempts: list[Attempt] = []
        self.undone: frozenset[int] = frozenset()
        self.state = cluster.states.save()
        self.periods = [Period(done.end_millis, frozenset({index}), False) for index, done in enumerate(history)]
        self.output: list[str] = []
        self.listed: set[Period] = set()  # those of the changes that an attempt has taken back
        self.changes: dict[int, list[str]] = {}  # the names of those of each step, newest first
        lines = subprocess.check_output(
            [program, "history", "--json", "--objects", "-n", str(STEP_COUNT * 5)], text=True
        )
        for change in reversed([json.loads(line) for line in lines.splitlines()]):
            if change["timeMillis"] > begin_millis:
                for index in self.period_of(change).steps:
                    self.changes.setdefault(index, []).append(change["changeName"])

    def period_of(self, change: Json) -> Period:
        return next((it for it in self.periods if change["timeMillis"] <= it.end_millis), Period(0, frozenset(), False))

    def undo_some(self, count: int, chooser: random.Random) -> list[Attempt]:
        """The last change, and then earlier ones."""
        *earlier, last = sorted(self.changes)
        chooser.shuffle(earlier)
        standing = (step for step in [last, *earlier] if step not in self.undone)
        for step in itertools.islice(standing, count):
            names = self.changes[step]
            attempt = self.conclude(step, False, all(self.undo(name) for name in names))
            if attempt.has_failed and attempt.after == attempt.before and len(names) == 1:
                self.follow_advice(step, names[0], attempt.output, chooser)
        return self.attempts

    def follow_advice(self, step: int, name: str, refusal: str, chooser: random.Random) -> None:
        command, cascade, other = (form.search(refusal) for form in (PROXMOX_COMMAND, CASCADE, FIRST_OTHER))
        if command:
            has_worked = self.run("ssh", f"root@{command[2] or NODES[0]}", command[1]).returncode == 0
            only_prepares = self.history[step].kind not in OF_DATA
            self.conclude(step, True, has_worked and (not only_prepares or self.undo(name)))
        elif other and (not cascade or chooser.random() < 0.3):
            self.conclude(step, True, self.undo(other[1]) and self.undo(name))
        elif cascade:
            self.conclude(step, True, self.undo(cascade[1], "--cascade"))

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        self.output += ["$ " + " ".join(command[1:]), *result.stderr.splitlines()]
        if result.returncode and "--json" not in command:
            self.output += result.stdout.splitlines()
        return result

    def undo(self, *arguments: str) -> bool:
        result = self.run(self.program, "undo", *arguments, "--yes", "--json")
        if result.returncode == 0:
            self.listed |= {self.period_of(change) for change in json.loads(result.stdout)["changes"]}
        return result.returncode == 0

    def conclude(self, step: int, is_advice: bool, has_worked: bool) -> Attempt:
        undone = self.undone
        for period in sorted(self.listed, reverse=True):
            # To take back an undo is to do its steps again.
            undone = undone ^ period.steps if period.is_attempt else undone | period.steps
        with self.cluster.api.session():
            self.cluster.api.on(NODES[1])  # the command may have run there
        after = self.cluster.states.save()
        attempt = Attempt(
            step, is_advice, self.state, after, not has_worked, "\n".join(self.output), self.undone, undone | {step}
        )
        self.attempts.append(attempt)
        if after != self.state:
            self.periods.append(Period(now_millis(), self.undone ^ attempt.undone, True))
            self.undone = attempt.undone
        self.state, self.output, self.listed = after, [], set()
        return attempt
