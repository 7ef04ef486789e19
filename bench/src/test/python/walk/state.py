"""Saves and restores the state of the cluster: the files of the tree, the volumes, and which guests run."""

import contextlib
import glob
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from typing import NamedTuple

from api import TREE

MARKS = "/run/qemu-server"
IGNORED = re.compile(r"^\.|^priv/lock|jpmxcfs|authkey|pve-(root|ssl|www)|corosync|_status$|crm_commands")

Volumes = tuple[tuple[str, int], ...]  # with the time of their last change


class State(NamedTuple):
    files: tuple[tuple[str, bytes], ...]
    volumes: Volumes
    running: tuple[str, ...]


def changed_files(one: State, other: State) -> set[str]:
    return {path for path, _ in set(one.files) ^ set(other.files)}


def content(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


def tree_files() -> Iterator[tuple[str, bytes]]:
    for directory, directories, names in os.walk(TREE):
        directories[:] = (name for name in directories if name not in ("lock", "jpmxcfs"))
        for path in (os.path.join(directory, name) for name in names):
            relative = os.path.relpath(path, TREE)
            if not IGNORED.search(relative) and not os.path.islink(path):
                yield relative, content(path)


def secrets() -> Iterator[tuple[str, str]]:
    """The owner and the secret of each password and token."""
    for name in ("shadow.cfg", "token.cfg"):
        with contextlib.suppress(FileNotFoundError):
            for line in filter(str.strip, content(f"{TREE}/priv/{name}").decode().splitlines()):
                owner, secret = re.split("[: ]", line)[:2]
                yield owner, secret


def copy(source: str, target: str) -> None:
    shutil.rmtree(target, ignore_errors=True)
    subprocess.check_call(["cp", "-a", "--sparse=always", source, target])


class States:
    def __init__(self, scratch: str) -> None:
        self.storages = scratch + "/storages"
        self.saved = scratch + "/saved"
        self.copies: dict[Volumes, str] = {}
        os.makedirs(self.saved, exist_ok=True)

    def present(self) -> State:
        paths = glob.glob(self.storages + "/*/images/*/*") + glob.glob(self.storages + "/*/template/iso/*")
        volumes = ((path, os.stat(path).st_mtime_ns) for path in paths)
        return State(tuple(sorted(tree_files())), tuple(sorted(volumes)), tuple(sorted(glob.glob(MARKS + "/*.runs"))))

    def save(self) -> State:
        state = self.present()
        if state.volumes not in self.copies:
            self.copies[state.volumes] = f"{self.saved}/{len(self.copies)}"
            copy(self.storages, self.copies[state.volumes])
        return state

    def forget_all_but(self, first: State) -> None:
        self.copies = {first.volumes: self.saved + "/0"}

    def restore(self, state: State) -> None:
        now = self.present()
        present, wanted = dict(now.files), dict(state.files)
        for path in present.keys() - wanted.keys():
            os.remove(f"{TREE}/{path}")
        for path in (path for path in wanted if wanted[path] != present.get(path)):
            os.makedirs(os.path.dirname(f"{TREE}/{path}"), exist_ok=True)
            with open(f"{TREE}/{path}", "wb") as file:
                file.write(wanted[path])
        if now.volumes != state.volumes:
            copy(self.copies[state.volumes], self.storages)
        for mark in set(now.running) - set(state.running):
            os.remove(mark)
        for mark in state.running:
            open(mark, "w").close()
