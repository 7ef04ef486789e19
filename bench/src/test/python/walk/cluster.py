"""The test cluster: its first state, and the facts of any state."""

import os
import pickle

from api import NODES, Api, guests
from effects import effects
from facts import Dump, Facts
from start import first_steps, write_files
from state import State, States, secrets
from steps import Step


class Cluster:
    def __init__(self, api: Api, scratch: str) -> None:
        self.api, self.states = api, States(scratch)
        self.makers: dict[str, str] = {}  # the step that made each secret
        self.dumps: dict[State, Facts] = {}
        kept = scratch + "/start.pickle"
        if not os.path.exists(kept):
            self.set_up(scratch)
            with open(kept, "wb") as target:
                pickle.dump((self.states.save(), self.makers), target)
        with open(kept, "rb") as source:
            self.start, self.makers = pickle.load(source)

    def set_up(self, scratch: str) -> None:
        if guests():
            raise OSError("this cluster has guests, and the walk would overwrite them; use a fresh one")
        write_files(scratch, self.states.storages)
        for step in first_steps(self.states.storages):
            with self.api.session():
                self.perform(step)

    def perform(self, step: Step) -> None:
        """Needs a session. Afterwards this node has all that the step wrote."""
        try:
            step.do(self.api)
        finally:
            if self.api.current_node != NODES[0]:
                self.api.on(NODES[0])
        for _, secret in secrets():
            self.makers.setdefault(secret, step.text)

    def facts(self, state: State) -> Facts:
        if state not in self.dumps:
            self.states.restore(state)
            with self.api.session():
                facts = Dump(self.api, self.states.storages, self.makers).facts
                self.dumps[state] = facts | effects(self.api, self.states.storages, facts)
        return self.dumps[state]

    def reset(self) -> None:
        self.dumps = {state: facts for state, facts in self.dumps.items() if state == self.start}
        self.states.forget_all_but(self.start)
        self.states.restore(self.start)
