"""Judges an undo by what the API shows after a replay of the history without the undone steps.

If Proxmox rejects a step of that replay, the undo may change only what the undone steps had changed. As the manual
says, an added disk stays as unused, destroyed data stay gone with a note, and a copy keeps what it has copied.
Where a later edit by hand leaves the replay undecided, each fact is judged by the steps that touched it.
"""

import enum
import os
import re

from advice import UNPLANNED
from api import FW, id_of
from effects import PRIVILEGES
from facts import ERROR, WARNING, Facts, differing
from harm import harm_of_advice, harm_of_selection
from history import Actor, Done, History
from state import MARKS, changed_files
from undoing import ADVICE, OF_DATA, SELECTION, Attempt

DERIVED = (ERROR, WARNING, PRIVILEGES)  # the beginnings of facts that follow from others


class Verdict(enum.Enum):
    RIGHT = "right"
    NOTHING = "nothing to do"  # and that is so
    DATA = "refused, data"  # snapshots, moves, sizes, and secrets in a selection: the manual refuses them
    CONFLICT = "refused, conflict"  # a later step needs the change
    REUSED = "refused, reused"  # a name means another object now
    NO_EFFECT = "refused, no effect"  # nothing of it is left
    POSSIBLE = "refused, possible"  # the replay has a result, so the refusal may be needless
    WRONG = "WRONG"  # a success with another result, or advice that fails
    HALF = "HALF"  # a failure that has changed something
    HARMFUL = "HARMFUL"  # it has cost a guest, a disk or a user, or advises an override
    STUCK = "STUCK"  # a refusal without a way out, where the manual promises one


FAULTS = (Verdict.WRONG, Verdict.HALF, Verdict.HARMFUL, Verdict.STUCK)


def mentions(path: str, facts: Facts) -> int:
    """How often the facts of others have the name of an object."""
    owner, collection, name = path.rsplit("/", 2)
    scope = ""
    if collection in ("aliases", "ipset"):
        scope, name = ("", "dc/" + name) if owner == FW else (owner, "guest/" + name)
    elif owner == "/cluster/mapping":
        name = f"mapping={name}" if collection == "usb" else f"dirid={name}"
    elif collection == "token":
        name = f"{id_of(owner)}!{name}"
    word = re.compile(rf"(?<![\w.]){re.escape(name)}(?!\w)")
    others = (f"{key} {value}" for key, value in facts.items() if key.startswith(scope) and not is_below(key, path))
    return sum(len(word.findall(text)) for text in others if not text.startswith(("~", *DERIVED)))


def is_true_size(option: str, volume: str) -> bool:
    size = re.fullmatch(r"size=(\d+)([MG])", option)
    return bool(size and f" {int(size[1]) << dict(M=20, G=30)[size[2]]}]" in volume)


def is_below(key: str, path: str) -> bool:
    return (key.lstrip("~") + "/").startswith(path + "/")


class Judge:
    """For the attempts of one history, in their order."""

    def __init__(self, history: History) -> None:
        self.cluster, self.history, self.replay = history.cluster, history.steps, history.replay
        self.has_strayed = False  # whether no replay leads to the present state, as after a forced undo
        # What right undos have left is not held against later ones.
        self.excused_steps: set[int] = set()
        self.excused_facts: set[str] = set()

    def judge(self, attempt: Attempt) -> tuple[Verdict, list[str]]:
        if attempt.has_failed and attempt.way == ADVICE and self.is_for_damaged_guest(attempt):
            self.has_strayed |= attempt.after != attempt.before
            return Verdict.CONFLICT, []
        if attempt.has_failed and attempt.after != attempt.before:
            files = changed_files(attempt.before, attempt.after)
            return Verdict.HALF, ["it failed, and changed " + ", ".join(sorted(files))]
        if attempt.has_failed and UNPLANNED.search(attempt.output):
            return Verdict.HARMFUL, ["it advises a command that has no plan"]
        if attempt.has_failed and attempt.way == ADVICE:
            return Verdict.WRONG, ["the advice failed"]
        if attempt.has_failed and attempt.way == SELECTION and len(attempt.changes) > 1:
            return Verdict.STUCK, ["it gave up all changes for one"]
        if attempt.has_failed and self.history[attempt.step].kind in OF_DATA:
            return Verdict.DATA, []
        if attempt.has_failed and attempt.way == SELECTION and "must be undone separately" in attempt.output:
            return Verdict.DATA, []
        harm = self.harm(attempt)
        if harm:
            return Verdict.HARMFUL, harm
        verdict, reasons = self.judge_by_replay(attempt)
        if verdict == Verdict.WRONG and attempt.way == ADVICE and "--setting" in attempt.output:
            # No replay has only a part of a step.
            self.has_strayed = True
            return self.judge_by_steps(attempt._replace(undone=attempt.undone_before | {attempt.step}, is_forced=True))
        if verdict == Verdict.POSSIBLE and not attempt.has_advice and self.is_promised(attempt):
            return Verdict.STUCK, reasons
        return verdict, reasons

    def is_for_damaged_guest(self, attempt: Attempt) -> bool:
        """Whether the advice is Proxmox's command, and a standing edit by hand may be why that fails."""
        done = self.history[attempt.step]
        edits = (it for i, it in enumerate(self.history) if it.actor == Actor.HAND and i not in attempt.undone)
        names = {os.path.basename(path) for path in done.files()} | {"storage.cfg"}
        return done.kind in OF_DATA and any(os.path.basename(path) in names for it in edits for path in it.files())

    def harm(self, attempt: Attempt) -> list[str]:
        done, facts = self.history[attempt.step], self.cluster.facts
        if attempt.way == ADVICE and done.kind not in OF_DATA:
            return harm_of_advice(done, *map(facts, (done.before, done.after, attempt.before, attempt.after)))
        if attempt.way == SELECTION and not attempt.has_failed:
            first = next(done for done in self.history if done.actor == Actor.SCRIPT)
            return harm_of_selection(*map(facts, (first.before, attempt.before, attempt.after)))
        return []

    def is_promised(self, attempt: Attempt) -> bool:
        """An edit by hand that is the last of its files comes back, as does what belonged to a restored guest."""
        done = self.history[attempt.step]
        is_last = not any(done.files() & later.files() for later in self.later(attempt))
        return (done.actor == Actor.HAND and is_last) or (attempt.way != SELECTION and bool(self.restored(attempt)))

    def later(self, attempt: Attempt) -> list[Done]:
        """The later steps that stay."""
        return [done for index, done in enumerate(self.history) if index > attempt.step and index not in attempt.undone]

    def restored(self, attempt: Attempt) -> set[str]:
        """The guests that the undone steps destroyed, and that were restored from a backup since."""
        return {it.step.ends for it in self.steps(attempt)} & {it.step.restores for it in self.later(attempt)} - {""}

    def judge_by_replay(self, attempt: Attempt) -> tuple[Verdict, list[str]]:
        state, rejected, is_decided = self.replay(attempt.undone)
        conflicts = [
            f"without it, step {i + 1} fails: {why}" for i, why in rejected.items() if i not in self.excused_steps
        ]
        self.has_strayed |= attempt.is_forced and (bool(conflicts) or "New finding" in attempt.output)
        if not is_decided or self.has_strayed:
            return self.judge_by_steps(attempt)
        if attempt.has_failed:
            return (
                (Verdict.CONFLICT, conflicts) if conflicts else self.judge_refusal(attempt, self.cluster.facts(state))
            )
        success = Verdict.RIGHT if attempt.after != attempt.before else Verdict.NOTHING
        if not conflicts and state == attempt.after and not self.replaced(attempt):
            return success, []
        replayed, present, result = map(self.cluster.facts, (state, attempt.before, attempt.after))
        expected = self.expected(attempt, replayed)
        wrong = self.faults(attempt, expected)
        if conflicts:
            wrong |= self.faults(attempt, present, is_exact=False) - self.touched(self.steps(attempt))
            if self.history[attempt.step].kind in OF_DATA:
                # A command such as the deletion of a snapshot leaves later steps, such as a rollback, as they are.
                wrong -= self.touched([self.history[index] for index in rejected]) - differing(present, result)
        reasons = self.explained(attempt, wrong, expected) + self.reused_names(attempt, result)
        if reasons:
            return Verdict.WRONG, conflicts + reasons
        if success == Verdict.RIGHT:
            self.excused_facts |= differing(replayed, result)
            self.excused_steps |= rejected.keys()
        return success, conflicts

    def judge_by_steps(self, attempt: Attempt) -> tuple[Verdict, list[str]]:
        """What only the undone steps have touched goes back, and what they have not touched stays."""
        facts = self.cluster.facts
        present, expected = facts(attempt.before), dict(facts(attempt.before))
        own = self.touched(self.steps(attempt))
        # The undo of an undo, and a later step, leave no certain value.
        again = [self.history[index] for index in attempt.undone_before - attempt.undone]
        uncertain = own & self.touched(self.later(attempt) + again)
        uncertain |= {key for key in own if any(guest in key for guest in self.restored(attempt))}
        for done in (self.history[index] for index in sorted(attempt.undone - attempt.undone_before, reverse=True)):
            for key in self.touched([done]):
                if expected.get(key) != facts(done.after).get(key):
                    uncertain.add(key)
                expected.pop(key, None)
                expected.update({key: facts(done.before)[key]} if key in facts(done.before) else {})
        wrong = {key for key in self.faults(attempt, expected) - uncertain if not key.startswith((*DERIVED, "~"))}
        if attempt.has_failed:
            is_stuck = wrong and not uncertain and not attempt.has_advice and self.is_promised(attempt)
            return Verdict.STUCK if is_stuck else Verdict.CONFLICT, []
        if attempt.is_forced:
            wrong &= own  # Proxmox hides what refers to an object that is gone
        else:
            errors = facts(attempt.after).keys() - present.keys() - facts(self.history[attempt.step].before).keys()
            wrong |= {key for key in errors if key.startswith(ERROR)}
        if wrong:
            return Verdict.WRONG, ["no replay decides", *self.explained(attempt, wrong, expected)]
        return Verdict.RIGHT if attempt.after != attempt.before else Verdict.NOTHING, []

    def explained(self, attempt: Attempt, keys: set[str], expected: Facts) -> list[str]:
        present, result = self.cluster.facts(attempt.before), self.cluster.facts(attempt.after)
        return [
            f"{key}: was {present.get(key)}, is {result.get(key)}, should be {expected.get(key)}"
            for key in sorted(keys)
        ]

    def judge_refusal(self, attempt: Attempt, replayed: Facts) -> tuple[Verdict, list[str]]:
        expected, present = self.expected(attempt, replayed), self.cluster.facts(attempt.before)
        missed = sorted(self.faults(attempt, expected))
        reused = self.reused_names(attempt, expected)
        if missed and reused:
            return Verdict.REUSED, reused
        named = {path for it in self.history for path in (it.step.begins, it.step.ends) if path not in ("", *expected)}
        used = sorted(
            path for path in named if mentions(path, expected) > (path not in present) * mentions(path, present)
        )
        if missed and used:
            return Verdict.CONFLICT, [f"the replay leaves a dangling reference to {path}" for path in used]
        reasons = [f"{key}: is {present.get(key)}, could be {expected.get(key)}" for key in missed]
        return Verdict.POSSIBLE if missed else Verdict.NO_EFFECT, reasons

    def steps(self, attempt: Attempt) -> list[Done]:
        return [self.history[index] for index in (attempt.undone ^ attempt.undone_before) | {attempt.step}]

    def touched(self, steps: list[Done]) -> set[str]:
        """The facts that some steps had changed."""
        facts = self.cluster.facts
        return set().union(*(differing(facts(done.before), facts(done.after)) for done in steps))

    def expected(self, attempt: Attempt, replayed: Facts) -> Facts:
        """The replay, with the present values of later copies and of what earlier undos have left."""
        present, result = self.cluster.facts(attempt.before), self.cluster.facts(attempt.after)
        copies = [done.step.copy for done in self.later(attempt) if done.step.copy]
        kept = {
            key
            for key in differing(replayed, present)
            if any(is_below(key, copy) for copy in copies)
            or (key in self.excused_facts and result.get(key) == present.get(key))
        }
        if kept:
            kept -= self.touched(self.steps(attempt))
        for guest in self.restored(attempt):
            kept |= {key for key in differing(replayed, present) if guest in key}
        return {key: value for key, value in replayed.items() if key not in kept} | {
            key: present[key] for key in kept & present.keys()
        }

    def faults(self, attempt: Attempt, expected: Facts, is_exact: bool = True) -> set[str]:
        """The facts of the result that are not as expected, without those that the manual allows."""
        present, result = self.cluster.facts(attempt.before), self.cluster.facts(attempt.after)
        done, has_note = self.history[attempt.step], "Note" in attempt.output
        is_last = is_exact and attempt.step == len(self.history) - 1
        overwritten = [done.step.overwrites for done in self.steps(attempt) if done.step.overwrites]

        def is_allowed(key: str) -> bool:
            if key.startswith("~") and not is_last:
                return True
            if key.startswith((ERROR, WARNING)) and key not in result:
                return True  # Proxmox drops what it cannot read, with any save
            is_as_it_was = done.actor == Actor.HAND or done.step.ends
            if key.startswith(WARNING) and is_as_it_was and key in self.cluster.facts(done.before):
                return True  # only in the replay has a later save dropped the line
            orphan = re.match(ERROR + r".*/(\d+): only its disk", key)
            if orphan and "delsnapshot" in attempt.output and f"{MARKS}/{orphan[1]}.runs" in attempt.after.running:
                return True  # the stand-in for QEMU deletes no snapshot
            if has_note and any(guest in key for guest in overwritten) and re.search("/scsi|/unused|snapshot", key):
                return True
            if key.endswith("/size") and is_true_size(result.get(key, ""), result.get(key.removesuffix("size"), "")):
                return present.get(key) != result[key]  # any request for a disk corrects its size
            active = re.match(r"~.*?/(\d+)/active", key)
            if active and f"{MARKS}/{active[1]}.runs" not in attempt.after.running:
                return True  # its next start applies what is pending
            disk = re.fullmatch(r"(.*/)unused/(\w+):\[.*\]", key)
            if not disk:
                return has_note and "[gone]" in result.get(key, "")
            gone = f"{disk[2]}:[gone]"
            was_gone = any(name.startswith(disk[1]) and gone in name + value for name, value in present.items())
            is_gone = f"{disk[1]}unused/{gone}" in result
            return key in result or (was_gone and is_gone) or (has_note and any("[gone]" in it for it in result))

        return {key for key in differing(expected, result) if not is_allowed(key)}

    def replaced(self, attempt: Attempt) -> set[str]:
        """The objects that later steps have removed and created again."""
        ended: set[str] = set()
        begun: set[str] = set()
        passing: set[str] = set()  # they did not exist at the undone step
        for index in sorted(set(range(attempt.step + 1, len(self.history))) - attempt.undone):
            step = self.history[index].step
            if step.begins:
                (begun if step.begins in ended else passing).add(step.begins)
            if step.ends and step.ends not in passing:
                ended.add(step.ends)
                begun.discard(step.ends)
        return begun

    def reused_names(self, attempt: Attempt, result: Facts) -> list[str]:
        """A replay goes by names, so it cannot see that the result alters or names a successor."""
        if attempt.undone_before - attempt.undone:
            return []  # it has done steps again, which may be those of the successor
        present = self.cluster.facts(attempt.before)
        return [
            path + " is another object now"
            for path in sorted(self.replaced(attempt))
            if mentions(path, result) > mentions(path, present)
            or any(is_below(key, path) and not key.startswith("~") for key in differing(present, result))
        ]
