"""Finds the changes that jpmxcfs has recorded for each step. Marks in the tree part them: an observer's times lag."""

import itertools
import json
import os
import subprocess
import time
from collections.abc import Callable
from typing import NamedTuple

from api import TREE, Json

WAIT_SECONDS_MAX = 60
MARK_NUMBERS = itertools.count()


class Period(NamedTuple):
    """The writes up to a mark, by which steps were done or, by an attempt, undone."""

    mark: str
    steps: frozenset[int]
    files: frozenset[str]
    is_attempt: bool


def wait_for(condition: Callable[[], object], seconds: float) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.4)
    return True


class Journal:
    """What is written from its creation on."""

    def __init__(self, program: str) -> None:
        self.program = program
        self.since = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(time.time() - 1))
        self.periods: list[Period] = []
        self.indexes: dict[str, int] = {}  # of the marks
        self.changes: dict[int, Json] = {}  # by their numbers
        self.first_mark = self.last_mark = self.mark()

    def mark(self) -> str:
        """A write is ordered after all earlier ones, so this node also has those afterwards."""
        self.last_mark = f"priv/lock/walk-{os.getpid()}-{next(MARK_NUMBERS)}"
        os.mkdir(f"{TREE}/{self.last_mark}")
        os.rmdir(f"{TREE}/{self.last_mark}")
        return self.last_mark

    def add_period(self, mark: str, steps: frozenset[int], files: set[str], is_attempt: bool = False) -> None:
        self.periods.append(Period(mark, steps, frozenset(files), is_attempt))

    def history(self, *options: str) -> list[Json]:
        output = subprocess.check_output([self.program, "history", "--json", "--since=" + self.since, *options])
        return [json.loads(line) for line in output.splitlines()]

    def read(self) -> None:
        def has_last_mark() -> bool:
            self.indexes.update((step.get("path"), step["index"]) for step in self.history("--steps", "--all"))
            return self.last_mark in self.indexes

        if self.last_mark not in self.indexes and not wait_for(has_last_mark, WAIT_SECONDS_MAX):
            raise OSError(f"the history lacks {self.last_mark} after {WAIT_SECONDS_MAX} s")
        self.changes = {change["index"]: change for change in self.history("--objects")}

    def first_index(self) -> int:
        return self.indexes[self.first_mark]

    def periods_of(self, number: int) -> list[Period]:
        """Several if jpmxcfs takes their writes for one change; none if it began before this history."""
        if number not in self.changes:
            self.read()
        change = self.changes.get(number)
        if not change or change["firstIndex"] < self.first_index():
            return []
        files = {file[side] for file in change["files"] for side in ("pathBefore", "pathAfter")}
        read = [period for period in self.periods if period.mark in self.indexes]
        ends = [self.indexes[period.mark] for period in read]
        return [
            period
            for period, begin, end in zip(read, [0, *ends], ends)
            if change["firstIndex"] < end and number > begin and files & period.files
        ]

    def changes_of(self, step: int) -> list[Json]:
        """The newest first."""
        return [
            change
            for number, change in sorted(self.changes.items(), reverse=True)
            if any(step in period.steps and not period.is_attempt for period in self.periods_of(number))
        ]
