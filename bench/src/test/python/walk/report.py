"""Counts the verdicts, and names the kinds of objects and the events that were never undone."""

import re
from collections import Counter, defaultdict

from history import Actor, Done
from judge import FAULTS, Verdict
from undoing import ADVICE, SELECTION, SHELL, TAB, WEB, Attempt

ALL = "all undos"
TOTALS = (ALL, *(actor.value for actor in Actor), SHELL, WEB, TAB, SELECTION, ADVICE)
# The labels of ObjectKind.
KINDS = """
    vm ct guest-firewall node-firewall firewall datacenter node user token group pool role permission access storage
    multipath job replication ha ha-group ha-rule zone vnet subnet sdn-controller ipam sdn-dns fabric realm notification
    vnet-firewall metric-server pci-mapping usb-mapping dir-mapping cpu-model section file
""".split()
# The kinds that exist only once, or as long as their file does.
LASTING = "ct guest-firewall node-firewall vnet-firewall firewall datacenter node access file".split()
# The events that an undo reverses, by their words in the history.
EVENTS = {
    "renamed": "renamed to",
    "section created": r"(ipset|group) \S+ created",
    "section removed": r"(ipset|group) \S+ removed",
    "cleaned up": "dropped by Proxmox",
    "lookalike": r"section \[|file moved|file deleted|template set to| size \S+ ->",
    "uid changed": r"\buid ",
    "cloned": "cloned from",
    "restored": "restored from",
    "destroyed": "^destroyed",
    "moved aside": "configuration moved to",
    "rolled back": "rolled back",
    "restored over a guest": "restored in place",
    "pending set": r"\(pending\)|removal of \S+ pending",
    "pending reverted": r"pending \S+ reverted",
    "pending applied": "pending change applied",
    "disk added": r"\d added \(",
    "disk attached": r"\d attached",
    "disk detached": r"\d detached",
    "disk removed": r"scsi\d removed",
    "disk replaced": r"\d volume \S+ ->",
    "password changed": "password (set|changed|removed)",
    "secret changed": "secret",
    "file moved": "^moved from",
}


class Report:
    def __init__(self) -> None:
        self.counts: dict[str, Counter[Verdict]] = defaultdict(Counter)
        self.effects: dict[str, set[str]] = {kind: set() for kind in KINDS}  # those that were undone
        self.events: set[str] = set()

    def add(self, done: Done, attempt: Attempt, verdict: Verdict) -> None:
        rows = [ALL] if attempt.way == SELECTION else [ALL, done.kind, done.actor.value]
        for row in [ADVICE] if attempt.way == ADVICE else [*rows, attempt.way]:
            self.counts[row][verdict] += 1
        for change in attempt.changes if verdict == Verdict.RIGHT else []:
            for file in change["files"]:
                for kind, effect in [(it["kind"], it["effect"]) for it in file["objects"]] or [("file", "changed")]:
                    self.effects.setdefault(kind, set()).add(effect)
            for line in change["summary"]:
                self.events.update(event for event, words in EVENTS.items() if re.search(words, line["what"]))

    def has_fault(self) -> bool:
        return any(count[verdict] for count in self.counts.values() for verdict in FAULTS)

    def undo_count(self) -> int:
        return self.counts[ALL].total()

    def print(self) -> None:
        print(f"\n{'':28} tried ", *(verdict.value for verdict in Verdict), sep="  ")
        for row in [*sorted(self.counts.keys() - set(TOTALS)), *TOTALS]:
            cells = (f"{self.counts[row][verdict]:{len(verdict.value)}}" for verdict in Verdict)
            print(f"{row:28} {self.counts[row].total():5} ", *cells, sep="  ")
        missed = (
            f"{kind} {effect}"
            for kind, effects in self.effects.items()
            for effect in ("added", "changed", "removed")
            if effects and effect not in effects and kind not in LASTING
        )
        print("\nkinds never undone:", ", ".join(kind for kind, it in self.effects.items() if not it) or "none")
        print("of the others:", ", ".join(missed) or "none")
        print("events never undone:", ", ".join(event for event in EVENTS if event not in self.events) or "none")
