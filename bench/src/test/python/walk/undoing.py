"""Undoes steps of a history with jpmxcfs, and follows the advice of each refusal as it is printed."""

import random
from collections.abc import Iterator
from typing import NamedTuple

from advice import Command, Offer, offers_in, stops_for
from api import Json
from clients import Answer, Shell, Web, on_node
from history import Actor, History
from journal import Period, wait_for
from scripts import SCRIPT_USER
from state import State, changed_files
from tab import Tab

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
SHELL, WEB, TAB, SELECTION, ADVICE = "in the shell", "in the web UI", "in the tab", "as a selection", "advice"
AUTHOR_SECONDS_MAX = 4


class Attempt(NamedTuple):
    """An undo, or the advice of its refusal."""

    step: int  # of a selection, the first
    way: str
    before: State
    after: State
    has_failed: bool
    output: str
    undone_before: frozenset[int]  # steps
    undone: frozenset[int]  # if it has worked
    changes: list[Json]  # those that it took back, or tried to
    is_forced: bool
    has_advice: bool


class Clients(NamedTuple):
    shell: Shell
    tab: Tab
    web: Web | None
    tab_share: float
    web_share: float  # of the others


class Undoing:
    def __init__(self, clients: Clients, history: History, seed: int) -> None:
        self.clients, self.history, self.seed = clients, history, seed
        self.journal, self.states = history.journal, history.cluster.states
        self.attempts: list[Attempt] = []
        self.undone: frozenset[int] = frozenset()
        self.state = history.states[-1]
        self.scripted = [index for index, done in enumerate(history.steps) if done.actor == Actor.SCRIPT]
        wait_for(self.has_authors, AUTHOR_SECONDS_MAX)
        self.changes = {index: self.journal.changes_of(index) for index in range(len(history.steps))}

    def has_authors(self) -> bool:
        """The user of a request is known about two seconds later, and may regroup its writes."""
        self.journal.read()
        changes = (change for step in self.scripted for change in self.journal.changes_of(step))
        return all(change.get("by", {}).get("user") == SCRIPT_USER for change in changes)

    def undo_some(self, count: int) -> list[Attempt]:
        chooser = random.Random(self.seed)
        if self.scripted and chooser.random() < 0.6:
            self.undo_script()
        for step in self.order(chooser):
            if sum(attempt.way != ADVICE for attempt in self.attempts) >= count:
                break
            if step not in self.undone:
                # Its own generator, so that two releases which differ in one undo still agree in the next.
                self.undo_step(step, random.Random(f"{self.seed} {step}"))
        return self.attempts

    def order(self, chooser: random.Random) -> Iterator[int]:
        """The last step, what people would repair first, and then the others."""
        steps = [step for step, changes in self.changes.items() if changes]
        yield from steps[-1:]
        damages = [step for step in steps[:-1] if self.history.steps[step].step.damages]
        yield from reversed(damages)
        order = chooser.sample(range(len(self.changes)), len(self.changes))
        yield from (step for step in order if step in steps[:-1] and step not in damages)

    def undo_script(self) -> None:
        answer = self.clients.shell.undo("--by=" + SCRIPT_USER, f"--since={self.journal.first_index()}")
        listed = {step for period in self.periods_of([answer]) for step in period.steps}
        self.conclude(
            min(listed or self.scripted), SELECTION, [answer._replace(has_worked=answer.has_worked and bool(listed))]
        )

    def undo_step(self, step: int, chooser: random.Random) -> None:
        # Whoever undoes one request expects that it is one change.
        changes = self.changes[step][: 1 if step in self.scripted else None]
        way, answers = self.ask(changes, chooser)
        name = changes[len(answers) - 1]["changeName"]
        offers = offers_in("\n".join(answers[-1].lines[1:])) if len(changes) == 1 else []
        attempt = self.conclude(step, way, answers, has_advice=bool(offers))
        if attempt.has_failed and attempt.after == attempt.before and offers:
            offer = offers[0] if chooser.random() < 0.6 else chooser.choice(offers)
            self.conclude(step, ADVICE, self.follow(offer, step, name))

    def ask(self, changes: list[Json], chooser: random.Random) -> tuple[str, list[Answer]]:
        wants_tab, wants_web = chooser.random() < self.clients.tab_share, chooser.random() < self.clients.web_share
        answer = self.clients.tab.undo(changes[0]) if wants_tab and len(changes) == 1 else None
        if answer:
            return TAB, [answer]
        web, answers = self.clients.web if wants_web else None, []
        for change in changes:
            answers.append(web.undo(change) if web else self.clients.shell.undo(change["changeName"]))
            if not answers[-1].has_worked:
                break
        return WEB if web else SHELL, answers

    def follow(self, offer: Offer, step: int, name: str) -> list[Answer]:
        """An advised undo must reach the goal, or let the undo succeed at once. A stop promises less."""
        shell = self.clients.shell
        if isinstance(offer, Command):
            answers = [on_node(*offer)]
            if self.history.steps[step].kind in OF_DATA or not answers[0].has_worked:
                return answers
            again = shell.undo(name)
            offers = [] if again.has_worked else offers_in("\n".join(again.lines[1:]))
            return answers + (self.follow(offers[0], step, name) if offers and offers[0] != offer else [again])
        answers = [shell.undo(*offer.arguments)]
        stops = stops_for("\n".join(answers[0].lines)) if offer.needs_stop else []
        if stops:
            answers = [*(on_node(*stop) for stop in stops), shell.undo(*offer.arguments)]
        return answers if name in offer.arguments or not answers[-1].has_worked else [*answers, shell.undo(name)]

    def periods_of(self, answers: list[Answer]) -> list[Period]:
        """Those of the listed changes, the newest first."""
        listed = {it for answer in answers for number in answer.changes for it in self.journal.periods_of(number)}
        return [period for period in reversed(self.journal.periods) if period in listed]

    def conclude(self, step: int, way: str, answers: list[Answer], has_advice: bool = False) -> Attempt:
        undone = self.undone
        for period in self.periods_of(answers):
            # To take back an undo is to do its steps again.
            undone = undone ^ period.steps if period.is_attempt else undone | period.steps
        mark, after = self.journal.mark(), self.states.save()
        numbers = {number for answer in answers for number in answer.changes}
        attempt = Attempt(
            step=step,
            way=way,
            before=self.state,
            after=after,
            has_failed=not answers[-1].has_worked,
            output="\n".join(line for answer in answers for line in answer.lines),
            undone_before=self.undone,
            undone=undone | {step},
            changes=[change for number, change in self.journal.changes.items() if number in numbers],
            is_forced=any("--force" in answer.lines[0] for answer in answers),
            has_advice=has_advice,
        )
        self.attempts.append(attempt)
        if after != self.state:
            self.journal.add_period(mark, self.undone ^ attempt.undone, changed_files(self.state, after), True)
            self.undone = attempt.undone
        self.state = after
        return attempt
