"""Loads the adapter as seldom as possible. Each simulated process is a fork of a template.

A template is a process that has stopped in the middle of loading, just before its first dependence on a
run. Until code asks for something individual, such as a random token, one template serves all clients.
From there on, each identity has a template of its own, so two clients never have the same token.
"""

import asyncio
import contextlib
import gc
import json
import os
import select
import signal
import socket
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from . import frames, link

_real_fork, _getpid, _read, _write, _killpg = os.fork, os.getpid, os.read, os.write, os.killpg
_socket, _poll, _signal, _set_timer = socket.socket, select.poll, signal.signal, signal.setitimer
_raw: Any = socket._socket  # type: ignore[attr-defined]


class Identity(NamedTuple):
    """See machine.go."""

    client: str
    restarted: bool
    host: str
    address: str
    pid: int
    parent: int
    uptime: int


class Request(NamedTuple):
    """simrun's request for a process."""

    descriptor: int
    identity: Identity


identity: Identity | None = None  # until this process is for one client
paused_at = ""  # the stack at which the template has stopped
# These are called in a fork: when it gets its identity, and when it becomes a simulated process.
on_identity: list[Callable[[Identity], None]] = []
on_start: list[Callable[[], None]] = []

_requests: socket.socket
_is_root = True  # its requests come straight from simrun
# macOS can shut a socket that only a message holds. So the sender keeps its copy until the receiver confirms it.
_unconfirmed: dict[socket.socket, list[int]] = {}  # by template
_RECEIPT = b"\n"


def begin(control: int) -> None:
    global _requests
    _requests = _socket(fileno=control)
    link.before_individual_act, link.before_dependence = _split, _pause
    watch_simrun()


def fork() -> int:
    loop = asyncio._get_running_loop()
    if not (pid := _real_fork()):
        asyncio._set_running_loop(loop)  # a fork forgets it
    return pid


def watch_simrun(each_second: Callable[[], None] = link.ignore) -> None:
    """Ends the process if simrun ends while it loads."""

    def check(*_: object) -> None:
        each_second()
        hangups = _poll()
        hangups.register(_requests, 0)
        if hangups.poll(0):
            _end()

    _signal(signal.SIGALRM, check)
    _set_timer(signal.ITIMER_REAL, 1, 1)


def _end() -> None:
    _killpg(0, signal.SIGKILL)  # with all forks, and the programs that loading has started


def _await_request() -> None:
    """Meanwhile closes the sockets that templates have confirmed, and those of templates that have ended."""
    while awaited := [template for template, passed in _unconfirmed.items() if passed]:
        inputs = _poll()
        for source in [_requests, *awaited]:
            inputs.register(source, select.POLLIN)
        ready = dict(inputs.poll())
        for template in awaited:
            if template.fileno() in ready:
                passed, receipts = _unconfirmed[template], b""
                with contextlib.suppress(OSError):
                    receipts = _read(template.fileno(), len(passed))
                for _ in range(len(receipts) or len(passed)):
                    os.close(passed.pop(0))
        if _requests.fileno() in ready:
            return


def _receive() -> Iterator[Request]:
    """Yields the requests. The caller forks for each."""
    _set_timer(signal.ITIMER_REAL, 0)
    _signal(signal.SIGCHLD, signal.SIG_IGN)  # the system removes the forks that have ended
    while True:
        _await_request()
        try:
            fields, descriptors, *_ = socket.recv_fds(_requests, 1 if _is_root else 4096, 1)
        except OSError:
            descriptors = []
        if not descriptors:
            _end()
        with contextlib.suppress(OSError, ValueError):  # the run is over already
            _write(descriptors[0] if _is_root else _requests.fileno(), _RECEIPT)
            line = _read(descriptors[0], 4096) if _is_root else fields
            yield Request(descriptors[0], Identity(**json.loads(line)))
        os.close(descriptors[0])


def _adopt(chosen: Identity) -> None:
    global identity
    _signal(signal.SIGCHLD, signal.SIG_DFL)
    _requests.close()
    link.before_individual_act = link.ignore
    if not identity:
        identity = chosen
        for notify in on_identity:
            notify(chosen)


def _split() -> None:
    """Returns in the template of one identity."""
    global _requests, _is_root
    if frames.is_trusted_import():
        return
    templates: dict[Identity, socket.socket] = {}
    for request in _receive():
        if request.identity not in templates:
            near, far = (_socket(fileno=end.detach()) for end in _raw.socketpair())
            templates[request.identity] = near
            if not fork():
                os.close(request.descriptor)
                for other in templates.values():
                    other.close()
                    for passed in _unconfirmed.pop(other, []):
                        os.close(passed)
                _adopt(request.identity)
                _requests, _is_root = far, False
                watch_simrun()
                return
            far.close()
        template = templates[request.identity]
        with contextlib.suppress(OSError):  # the template has died, which simrun notices
            socket.send_fds(template, [json.dumps(request.identity._asdict()).encode()], [request.descriptor])
            _unconfirmed.setdefault(template, []).append(os.dup(request.descriptor))


def _pause() -> None:
    """Returns in a simulated process."""
    global paused_at
    paused_at = frames.here()
    gc.freeze()  # a collection in a fork would copy all pages
    for request in _receive():
        if not fork():
            gc.freeze()  # also resets the counts that decide when finalizers run
            link.descriptor, link.before_dependence = request.descriptor, link.ignore
            _adopt(request.identity)
            _write(request.descriptor, b"%d\n" % _getpid())
            for start in on_start:
                start()
            return
