"""Turns traces of Proxmox's HA daemons into a recording for the benchmarks; see docs/internals/testing.md."""

import argparse
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

MOUNT = "/etc/pve/"
UNFINISHED = " <unfinished ...>"
NAMES = {"newfstatat": "stat", "utimensat": "renew", "mkdir": "mkdir", "rmdir": "rmdir", "rename": "move"}


class Call(NamedTuple):
    seconds: float
    words: str


def completed_calls(trace: Path) -> Iterator[tuple[float, str]]:
    """Joins the halves of calls that strace has split."""
    begun: dict[str, tuple[float, str]] = {}
    for line in trace.read_text(errors="replace").splitlines():
        process, seconds, text = line.split(maxsplit=2)
        if text.endswith(UNFINISHED):
            begun[process] = float(seconds), text.removesuffix(UNFINISHED)
        elif not text.startswith("<... "):
            yield float(seconds), text
        elif process in begun:
            start, first_half = begun.pop(process)
            yield start, first_half + text.partition("resumed>")[2]


def calls_on_mount(trace: Path) -> Iterator[Call]:
    """The calls on a temporary file, up to its rename, become one save."""
    caller = " ".join(trace.name.split(".")[:2])
    sizes: dict[str, int] = {}
    for seconds, text in completed_calls(trace):
        paths = re.findall(f'["<]{MOUNT}([^">]+)', text)
        if not paths:
            continue
        name, result = text.partition("(")[0], text.rpartition(" = ")[2].split()
        refusal = result[1:2] if result[0] == "-1" else []
        if ".tmp." in paths[0]:
            if name == "write":
                sizes[paths[0]] = sizes.get(paths[0], 0) + int(result[0])
            elif name == "rename":
                yield Call(seconds, " ".join([caller, "save", paths[1], str(sizes.pop(paths[0], 0)), *refusal]))
        elif name in NAMES:
            # strace hides the times. The daemons renew only their own locks, so a refusal is a request to unlock.
            verb = "unlock" if name == "utimensat" and refusal else NAMES[name]
            yield Call(seconds, " ".join([caller, verb, *paths, *refusal]))
        else:
            raise SystemExit(f"{trace}: a recording has no word for this call: {text}")


def setup(tree: Path) -> Iterator[str]:
    """Creates what the daemons use. Each lock belongs to its node, and the manager's to node1."""
    used = re.compile(r"priv(/lock.*)?|ha(/.*)?|nodes(/[^/]+(/lrm_status|/qemu-server.*)?)?")
    for path, kind, size in sorted((p, k, s) for k, s, p in (x.split(" ", 2) for x in tree.read_text().splitlines())):
        if used.fullmatch(path):
            owner = re.search(r"ha_agent_(node\d+)", path)
            call = f"mkdir {path}" if kind == "d" else f"save {path} {size}"
            yield f"0 {owner[1] if owner else 'node1'} setup {call}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tree", type=Path, help="output of: find /etc/pve -printf '%%y %%s %%P\\n'")
    parser.add_argument("start", type=float, help="seconds since 1970")
    parser.add_argument("seconds", type=float, help="length of the recording")
    parser.add_argument(
        "traces", type=Path, nargs="+", help="output of strace -f -ttt -y, named node1.crm, .lrm, .tool"
    )
    options = parser.parse_args()
    print("# milliseconds node process call path [size or target] [error]")
    print("\n".join(setup(options.tree)))
    for call in sorted(call for trace in options.traces for call in calls_on_mount(trace)):
        if 0 <= call.seconds - options.start < options.seconds:
            print(int((call.seconds - options.start) * 1000), call.words)


if __name__ == "__main__":
    main()
