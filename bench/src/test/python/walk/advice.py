"""Reads the ways out that a refusal names."""

import re
import shlex
from typing import NamedTuple

from api import NODES

OFFER = re.compile(
    r"'(?P<proxmox>(?:qm|pct) (?:migrate|delsnapshot|disk|move-volume|set|shutdown) [^']*)'(?: on (?P<node>node\d))?"
    r"|'jpmxcfs undo (?P<undo>[^']*)'"
    r"|in change (?P<other>\w+); undo that one first"
)


class Command(NamedTuple):
    """One of Proxmox's, for a shell on a node."""

    node: str
    line: str


class Undo(NamedTuple):
    arguments: list[str]


Offer = Command | Undo


def offers_in(refusal: str, change: str) -> list[Offer]:
    """In the order of the message."""
    offers: list[Offer] = []
    for offer in OFFER.finditer(refusal):
        if offer["proxmox"]:
            offers.append(Command(offer["node"] or NODES[0], offer["proxmox"]))
        else:
            offers.append(Undo(shlex.split(offer["undo"] or offer["other"])))
    return offers or [Undo([change, "--force"])] * ("--force" in refusal)
