"""Chooses steps that are not Proxmox's: what people and playbooks do to its files, with the usual programs."""

import contextlib
import os
import re
import shlex
import subprocess
import tempfile

from administrator import Action, Administrator
from api import TREE, Api, Json, Rejected, guest_list, require
from state import State, content
from steps import Step

MISSPELT_NODE = "nod1"
GUEST = re.compile(r"nodes/node\d/(qemu-server|lxc)/(\d+)\.conf")
EDITED = re.compile(
    GUEST.pattern + r"|.*\.fw|(user|storage|jobs|datacenter|domains|ha/resources|sdn/zones|sdn/vnets)\.cfg"
)
# Objects that the test nodes have no API for, and those of a file that no release knows.
SECTIONS = {
    "multipath.cfg": "wwid: {name}\n\tno-path-retry {number}\n",
    "sdn/fabrics.cfg": "openfabric_fabric: {name}\n\thello_interval {number}\n",
    "ha/groups.cfg": "group: {name}\n\tnodes node1:{number}\n",
    "site.cfg": "rack: {name}\n\theight {number}\n",
}
NOTES = "notes.txt"
# For sed and for Python alike.
VALUES = (
    ("^memory: .*", "memory: 3072"),
    ("bridge=vmbr0", "bridge=vmbr1"),
    ("size=[0-9]+G", "size=80G"),
    ("^(scsi0|rootfs): nas:", "\\1: nsa:"),
    ("^ostype: unmanaged", "unprivileged: 1"),
    ("^(user:u[0-9]@pve):1", "\\1:0"),
    (":PVEAuditor:", ":PVEAdmin:"),
    ("schedule .*", "schedule 04:30"),
    ("content .*", "content images,backup"),
    ("^IN DROP", "IN ACCEPT"),
    ("^IN ACCEPT", "IN ACEPT"),
    ("^198.51.100.9", "198.51.100.8"),
    ("^keyboard: .*", "keyboard: it"),
    ("ipam pve", "mtu 1300"),
    ("state ignored", "max_relocate 4"),
)
LINES = {
    r".*/qemu-server/.*": ("template: 1", "cores: 3", "tablet: 0", "hostpci1: nonsense", "blloon: 256"),
    r".*/lxc/.*": ("template: 1", "cpulimit: 2", "mp0: nonsense", "feature: nesting=1"),
    r"user\.cfg": ("acl:1:/nodes:u1@pve:PVEAuditor:", "group:g3:u1@pve::", "quota:u1@pve:5:"),
    r"datacenter\.cfg": ("language: de", "langauge: de"),
    r".*\.fw": ("IN ACCEPT -p udp -dport 53 -log nolog # dns",),
}


class Undecided(Rejected):
    """Nobody can say what a step would have done in another history."""


def present_path(path: str) -> str:
    """In another history, a guest may be on another node."""
    guest = GUEST.fullmatch(path)
    node = guest and guest_list().get(guest[2], {}).get("node")
    return f"{TREE}/nodes/{node}/{guest[1]}/{guest[2]}.conf" if guest and node else f"{TREE}/{path}"


def content_or_nothing(path: str) -> bytes:
    return content(path) if os.path.exists(path) else b""


def headings(text: bytes) -> list[bytes]:
    return re.findall(rb"(?m)^\[.*", text)


def run(command: str, path: str, standard_input: bytes = b"") -> None:
    subprocess.run(["sh", "-c", command], env={**os.environ, "F": path}, input=standard_input, check=True)


def merged(present: bytes, before: bytes, after: bytes) -> bytes:
    with contextlib.ExitStack() as stack:
        files = [stack.enter_context(tempfile.NamedTemporaryFile(buffering=0)) for _ in range(3)]
        for file, text in zip(files, (present, before, after)):
            file.write(text)
        result = subprocess.run(["diff3", "-m", *(file.name for file in files)], capture_output=True)
    if result.returncode:
        raise Undecided("its lines are not the same")
    return result.stdout


def patch(path: str, command: str, standard_input: bytes = b"") -> Step:
    """Runs a command on the file $F. A replay makes the same difference to what the file has then."""
    versions: list[bytes] = []

    def do(api: Api) -> None:
        file = present_path(path)
        present = content_or_nothing(file)
        if not versions:
            run(command, file, standard_input)
            versions.extend((present, content(file)))
        elif versions[0] and not os.path.exists(file):
            raise Undecided("its file does not exist")
        elif GUEST.fullmatch(path) and headings(present) != headings(versions[0]):
            raise Undecided("its sections are not the same")  # their lines are alike, and would mislead the merge
        else:
            run('cat > "$F"', file, versions[1] if present == versions[0] else merged(present, *versions))

    return Step(command.replace('"$F"', path), do)


def on_whole(path: str, command: str) -> Step:
    """Runs a command on the file $F, whatever that has."""

    def do(api: Api) -> None:
        require(os.path.exists(present_path(path)), "its file does not exist")
        run(command, present_path(path))

    return Step(command.replace('"$F"', path), do)


def sed(path: str, script: str) -> Step:
    return patch(path, f'sed -i -E {shlex.quote(script)} "$F"')


def append(path: str, lines: str) -> Step:
    return patch(path, f'printf {shlex.quote(repr(lines)[1:-1])} >> "$F"')


def copy_over(path: str, name: str, version: bytes) -> Step:
    return patch(path, f'cp /dev/stdin "$F" # {name}', version)


class Editor:
    def __init__(self, administrator: Administrator) -> None:
        self.random, self.pick, self.fresh = administrator.random, administrator.pick, administrator.fresh

    def choose(self, states: list[State]) -> tuple[str, Step]:
        """The next step after a history with these states, with its kind and verb."""
        if self.random.random() < 0.1:
            verb, step = self.section() if self.random.random() < 0.8 else self.note()
            return "hand " + verb, step
        files = {path: data for path, data in states[-1].files if EDITED.fullmatch(path) and data.strip()}
        changed = files.keys() & {path for path, _ in set(states[0].files) ^ set(states[-1].files)}
        path = self.pick(sorted(changed if changed and self.random.random() < 0.5 else files))
        lines = files[path].decode().splitlines()
        older = [it for state in states for name, it in state.files if name == path and it != files[path]]
        verb, step = self.pick(
            [lambda: self.value(path, lines), lambda: self.appended(path, lines)] * 3
            + [lambda: self.typo(path, lines)] * 2
            + [
                lambda: ("line", sed(path, f"{self.line(lines, '.')[0]}d")),
                lambda: ("older", copy_over(path, "an older version", self.pick(older))._replace(damages=True)),
                lambda: ("shorter", self.shorter(path, lines)._replace(damages=True)),
                lambda: self.loss(path),
                lambda: self.loss(path),
            ]
        )()
        return "hand " + verb, step

    def line(self, lines: list[str], pattern: str) -> Json:
        """The number and the match of some line."""
        matches = ((number, re.search(pattern, line)) for number, line in enumerate(lines, 1))
        return self.pick((number, match) for number, match in matches if match)

    def value(self, path: str, lines: list[str]) -> Action:
        pattern, value = self.pick(it for it in VALUES if any(re.search(it[0], line) for line in lines))
        return "sed", sed(path, f"{self.line(lines, pattern)[0]}s/{pattern}/{value}/")

    def typo(self, path: str, lines: list[str]) -> Action:
        number, key = self.line(lines, r"(?<![^\t])([a-z]{2})([a-z])([a-z])")
        return "typo", sed(path, f"{number}s/{key[0]}/{key[1]}{key[3]}{key[2]}/")

    def appended(self, path: str, lines: list[str]) -> Action:
        sections = [line for line in lines if line.startswith("[")]
        require(sections[-1:] in ([], ["[RULES]"]), "the line would be in the wrong section")
        choices = (line for pattern, some in LINES.items() if re.fullmatch(pattern, path) for line in some)
        return "append", append(path, self.pick(choices) + "\n")

    def shorter(self, path: str, lines: list[str]) -> Step:
        """Without its last sections or lines, as a playbook's template has it."""
        ends = [index for index, line in enumerate(lines) if not line and any(lines[index:])]
        count = self.pick(ends or range(1, len(lines)))
        return copy_over(path, f"its first {count} lines", "".join(line + "\n" for line in lines[:count]).encode())

    def loss(self, path: str) -> Action:
        guest = GUEST.fullmatch(path)
        target = f"{TREE}/nodes/{MISSPELT_NODE}/{guest[1]}/" if guest else f"{TREE}/{path}.old"
        verb, command = self.pick([("empty", ': > "$F"'), ("rm", 'rm "$F"'), ("mv", f'mv "$F" {target}')])
        return verb, on_whole(path, command)._replace(damages=True)

    def section(self) -> Action:
        path, name = self.pick(SECTIONS), self.pick("first second")
        text, own = SECTIONS[path].format(name=name, number=self.fresh()), f"/{path}/{name}"
        header, setting = text.splitlines()
        if header not in content_or_nothing(f"{TREE}/{path}").decode().splitlines():
            return "section create", append(path, text + "\n")._replace(begins=own)
        if self.random.random() < 0.6:
            return "section change", sed(path, f"/^{header}$/{{n;s/.*/{setting}/}}")
        return "section delete", sed(path, f"/^{header}$/,+2d")._replace(ends=own)

    def note(self) -> Action:
        return "note", append(NOTES, f"note {self.fresh()}\n")
