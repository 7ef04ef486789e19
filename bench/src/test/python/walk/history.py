"""Makes a random history: steps of an administrator, of a colleague, by hand, and of a script."""

import contextlib
import enum
from collections.abc import Callable
from typing import NamedTuple

from administrator import Administrator
from api import Rejected
from cluster import Cluster
from colleague import Colleague
from editor import Editor, Undecided
from journal import Journal
from scripts import SCRIPT_USER, choose_script
from state import State, changed_files
from steps import Step

STEP_COUNT = 14
TRIES_MAX = 8  # for one step


class Actor(enum.Enum):
    COMMAND = "by a command"
    HAND = "by hand"
    SCRIPT = "by a script"


class Done(NamedTuple):
    """A step of a history."""

    kind: str
    actor: Actor
    step: Step
    before: State
    after: State

    def files(self) -> set[str]:
        return changed_files(self.before, self.after)


class HalfDone(Exception):
    """A rejected step has left something behind, which no replay could repeat."""


class Replay(NamedTuple):
    state: State
    rejected: dict[int, str]  # steps, with Proxmox's reason
    is_decided: bool = True  # otherwise the state means nothing


class History:
    def __init__(self, cluster: Cluster, journal: Journal, seed: int) -> None:
        self.cluster, self.journal = cluster, journal
        self.administrator = Administrator(cluster.api, cluster.states.storages, seed)
        self.editor, self.colleague = Editor(self.administrator), Colleague(self.administrator)
        self.random = self.administrator.random
        self.steps: list[Done] = []
        self.states = [cluster.start]

    def make(self) -> None:
        script_index = self.random.randrange(STEP_COUNT - 2) if self.random.random() < 0.4 else None
        for _ in range(STEP_COUNT * 2):
            if len(self.steps) >= STEP_COUNT:
                break
            if script_index is not None and len(self.steps) >= script_index:
                script_index = None
                self.run_script()
            elif self.random.random() < 0.4:
                self.add(Actor.HAND, lambda: self.editor.choose(self.states))
            else:
                self.add(Actor.COMMAND, self.administrator.choose)
            if self.steps:
                self.add_sequel(self.steps[-1])

    def run_script(self) -> None:
        with self.cluster.api.session():
            script = choose_script(self.administrator)
            with self.cluster.api.logged_in(SCRIPT_USER):
                for kind, step in script:
                    self.try_step(kind, Actor.SCRIPT, step)
        if any(kind == "iso eject" for kind, _ in script):
            self.add(Actor.HAND, lambda: ("iso delete", self.colleague.delete_iso()), 1)

    def add_sequel(self, done: Done) -> None:
        if done.step.uses and self.random.random() < 0.5:
            self.add(Actor.COMMAND, lambda: ("later use", self.colleague.use(done.step.uses)), 1)
        elif self.random.random() < (0.6 if done.step.ends else 0.12):
            self.add(Actor.COMMAND, lambda: ("unrelated save", self.colleague.save(done.files())), 1)
        successor, self.administrator.successor = self.administrator.successor, None
        if successor and successor[1].begins == done.step.ends:
            with self.cluster.api.session():
                self.try_step(successor[0], Actor.COMMAND, successor[1])

    def add(self, actor: Actor, choose: Callable[[], tuple[str, Step]], tries: int = TRIES_MAX) -> None:
        with self.cluster.api.session():
            for _ in range(tries):
                with contextlib.suppress(Rejected):
                    kind, step = choose()
                    if self.try_step(kind, actor, step):
                        return

    def try_step(self, kind: str, actor: Actor, step: Step) -> bool:
        before, failure = self.states[-1], None
        try:
            self.cluster.perform(step)
        except Rejected as why:
            failure = why
        mark = self.journal.mark()
        after = self.cluster.states.save()
        if after == before:
            return False
        if failure:
            raise HalfDone(f"{step.text!r} failed halfway: {failure}")
        self.journal.add_period(mark, frozenset({len(self.steps)}), changed_files(before, after))
        self.steps.append(Done(kind, actor, step, before, after))
        self.states.append(after)
        return True

    def replay(self, without: frozenset[int]) -> Replay:
        """The history without some steps."""
        first = min(without, default=len(self.steps))
        rest = [index for index in range(first, len(self.steps)) if index not in without]
        if not rest:
            return Replay(self.states[first], {})
        self.cluster.states.restore(self.states[first])
        rejected: dict[int, str] = {}
        absent: set[str] = set()  # objects whose creation was rejected; an earlier one has their name
        with self.cluster.api.session():
            for index in rest:
                step = self.steps[index].step
                try:
                    if any(path in step.text or path == step.ends for path in absent):
                        raise Rejected("it was not created")
                    self.cluster.perform(step)
                except Undecided as why:
                    return Replay(self.states[first], {**rejected, index: str(why)}, False)
                except Rejected as why:
                    rejected[index] = str(why)
                    absent = (absent | {step.begins}) - {step.ends, ""}
        return Replay(self.cluster.states.save(), rejected)
