"""Finds what an undo has cost that is worth more than the undo, whatever a replay says."""

import re

from facts import Facts
from history import Actor, Done

VALUABLES = {
    "guest": re.compile(r"/nodes/node1/(\w+/\d+)/node .*"),
    "user": re.compile(r"/access/users/([^/ ]+) exists"),
    "disk": re.compile(r"/nodes/node1/\w+/\d+/config/scsi\d+/ \w+:(\[qcow2 of \d+\])"),
}


def valuables(facts: Facts, kind: str) -> set[str]:
    matches = (VALUABLES[kind].fullmatch(f"{key} {value}") for key, value in facts.items())
    return {f"{kind} {match[1]}" for match in matches if match}


def harm_of_advice(done: Done, before: Facts, after: Facts, present: Facts, result: Facts) -> list[str]:
    """No guest, disk or user may go for the sake of an edit. `before` and `after` are the facts around the step."""
    if done.step.begins:
        return []
    lost: set[str] = set()
    for kind in VALUABLES:
        had, has = valuables(before, kind), valuables(after, kind)
        # A disk can need the slot of a later one.
        if had == has or done.actor == Actor.HAND or kind != "disk":
            lost |= valuables(present, kind) - valuables(result, kind) - (has - had)
    return [f"the advice has removed {name}" for name in sorted(lost)]


def harm_of_selection(before: Facts, present: Facts, result: Facts) -> list[str]:
    """A guest that was replaced comes back, or its replacement stays. `before` are the facts before the script."""
    lost = (valuables(before, "guest") & valuables(present, "guest")) - valuables(result, "guest")
    return [f"the selection has left no {name}" for name in sorted(lost)]
