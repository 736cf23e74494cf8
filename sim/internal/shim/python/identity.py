"""What sets one process apart from the others: its random numbers, its process ID and its host."""

import contextlib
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
HOST_VARIABLE = "HOSTNAME"

_pid = 1
_host = "simrun"
_address = ""
_generator = random.Random(0)
_shared: Any = random.random.__self__  # type: ignore[attr-defined]
_unseeded: dict[int, random.Random] = {id(_shared): _shared}  # a template's generators without a chosen seed
_chosen_state: object = None
_real_seed, _real_uuid1, _real_uname = random.Random.seed, uuid.uuid1, os.uname
_real_variable = type(os.environ).__getitem__

# A forked worker imports as its parent, so all workers get the same values there.
_parent_pid = 0  # unless this is such a worker
_parent_generator = random.Random(1)
_inherited: set[int] = set()  # the generators that an import has made
_fork_hooks: list[dict[str, Callable[[], object]]] = []


def adopt(identity: Identity) -> None:
    global _pid, _host, _address, _parent_pid
    _real_seed(_generator, identity.client)
    if os.environ.get(HOST_VARIABLE) == _host:  # the adapter may have set its own
        os.environ[HOST_VARIABLE] = identity.host
    _pid, _host, _address, _parent_pid = identity.pid, identity.host, identity.address, identity.parent
    _reseed()


def _is_parent() -> bool:
    return _parent_pid > 0 and frames.is_importing(sys._getframe())


def _register_at_fork(**hooks: Callable[[], object]) -> None:
    """To the lock, a fork of its template is the same process. Only a forked worker runs the hooks."""
    if frames.is_own(sys._getframe(1).f_code.co_filename):
        _fork_hooks.append(hooks)


def run_fork_hooks() -> None:
    """Lets a forked worker replace what its imports have drawn."""
    while _parent_pid and _fork_hooks:
        hooks = _fork_hooks.pop(0)
        for moment in ("before", "after_in_child"):
            with contextlib.suppress(Exception):  # as in a real fork
                hooks.get(moment, link.ignore)()


def _new_seed(generator: random.Random) -> bytes:
    return (_parent_generator if _parent_pid and id(generator) in _inherited else _generator).randbytes(16)


def _begin(message: link.Message) -> None:
    _real_seed(_generator, message.get("seed", 0))
    _reseed()


def _reseed() -> None:
    for generator in _unseeded.values():
        _real_seed(generator, _new_seed(generator))
    if _chosen_state and id(_shared) not in _unseeded:
        _shared.setstate(_chosen_state)


def _remember_state() -> None:
    """A fork seeds the module random anew. That would hide the equal tokens of a lock that has chosen a seed."""
    global _chosen_state
    _chosen_state = _shared.getstate()


def _urandom(size: int) -> bytes:
    link.before_individual_act()
    return (_parent_generator if _is_parent() else _generator).randbytes(size)


def _seed(self: random.Random, a: Any = None, version: int = 2) -> None:
    _unseeded.pop(id(self), None)
    _inherited.discard(id(self))
    if self is not _shared and frames.is_importing(sys._getframe()):  # a fork seeds only the shared one anew
        _inherited.add(id(self))
    _real_seed(self, _new_seed(self) if a is None else a, version)
    if a is None and link.descriptor < 0:  # many libraries make a generator at their import, and draw later
        _unseeded[id(self)] = self
        for name in DRAWS:
            setattr(self, name, _individual(getattr(type(self), name).__get__(self)))


def _individual(draw: Callable[..., object]) -> Callable[..., object]:
    def noted(*args: object) -> object:
        link.before_individual_act()
        return (getattr(_parent_generator, draw.__name__, draw) if _is_parent() else draw)(*args)

    return noted


def getpid() -> int:
    if frames.only_detects_forks(sys._getframe(1)):
        return _pid
    link.before_individual_act()
    return _parent_pid if _is_parent() else _pid


def host_name() -> str:
    link.before_individual_act()
    return _host


def _variable(environ: Any, name: Any) -> Any:
    """A copy of the environment reads each variable, so it is individual too."""
    if name == HOST_VARIABLE:
        link.before_individual_act()
    return _real_variable(environ, name)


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
os.environ[HOST_VARIABLE] = _host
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
        (os, "register_at_fork", _register_at_fork),
        (type(os.environ), "__getitem__", _variable),
        (os, "uname", _uname),
        (socket, "gethostname", host_name),
        (socket, "getfqdn", lambda _="": host_name()),
        (platform, "node", host_name),
        (uuid, "uuid1", _uuid1),
        (uuid, "getnode", _getnode),
    ]
