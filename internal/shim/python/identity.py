"""What sets one process apart from the others: its random numbers, its process ID and its host."""

import os
import platform
import random
import socket
import sys
import uuid
from collections.abc import Callable
from typing import Any

from . import frames, link
from .templates import Identity

DRAWS = ("random", "getrandbits")  # all other methods call these

_pid = 1
_host = "simrun"
_address = ""
_generator = random.Random(0)
_shared: Any = random.random.__self__  # type: ignore[attr-defined]
_unseeded: dict[int, random.Random] = {id(_shared): _shared}  # a template's generators without a chosen seed
_chosen_state: object = None
_real_seed, _real_uuid1, _real_uname = random.Random.seed, uuid.uuid1, os.uname


def adopt(identity: Identity) -> None:
    global _pid, _host, _address
    _real_seed(_generator, identity.client)
    _pid, _host, _address = identity.pid, identity.host, identity.address
    _reseed()


def _begin(message: link.Message) -> None:
    _real_seed(_generator, message.get("seed", 0))
    _reseed()


def _reseed() -> None:
    for generator in _unseeded.values():
        _real_seed(generator, _generator.randbytes(16))
    if _chosen_state and id(_shared) not in _unseeded:
        _shared.setstate(_chosen_state)


def _remember_state() -> None:
    """A fork seeds the module random anew. That would hide the equal tokens of a lock that has chosen a seed."""
    global _chosen_state
    _chosen_state = _shared.getstate()


def _urandom(size: int) -> bytes:
    link.before_individual_act()
    return _generator.randbytes(size)


def _seed(self: random.Random, a: Any = None, version: int = 2) -> None:
    _unseeded.pop(id(self), None)
    _real_seed(self, _generator.randbytes(16) if a is None else a, version)
    if a is None and link.descriptor < 0:  # many libraries make a generator at their import, and draw later
        _unseeded[id(self)] = self
        for name in DRAWS:
            setattr(self, name, _individual(getattr(type(self), name).__get__(self)))


def _individual(draw: Callable[..., object]) -> Callable[..., object]:
    def noted(*args: object) -> object:
        link.before_individual_act()
        return draw(*args)

    return noted


def getpid() -> int:
    if not frames.only_detects_forks(sys._getframe(1)):
        link.before_individual_act()
    return _pid


def host_name() -> str:
    link.before_individual_act()
    return _host


def address_of(host: object) -> str | None:
    """Returns the address of this process's own host."""
    return _address if host == _host else None


def _uname() -> os.uname_result:
    real = _real_uname()
    return os.uname_result((real.sysname, host_name(), real.release, real.version, real.machine))


def _uuid1(node: int | None = None, clock_seq: int | None = None) -> uuid.UUID:
    return _real_uuid1(_getnode() if node is None else node, random.getrandbits(14) if clock_seq is None else clock_seq)


def _getnode() -> int:
    link.before_individual_act()
    return 1 << 40 | int.from_bytes(socket.inet_aton(_address or "0"), "big")


link.handlers["start"] = _begin
os.register_at_fork(before=_remember_state)
platform.uname()  # it keeps its answer, and so does not ask for the host's name at each question about the system


def replacements() -> list[tuple[object, str, Any]]:
    draws = [(owner, name, _individual(getattr(_shared, name))) for owner in (random, _shared) for name in DRAWS]
    return [
        *draws,
        (os, "urandom", _urandom),
        (random.Random, "seed", _seed),
        (random, "seed", lambda a=None, version=2: _seed(_shared, a, version)),
        (os, "getpid", getpid),
        (os, "uname", _uname),
        (socket, "gethostname", host_name),
        (socket, "getfqdn", lambda _="": host_name()),
        (platform, "node", host_name),
        (uuid, "uuid1", _uuid1),
        (uuid, "getnode", _getnode),
    ]
