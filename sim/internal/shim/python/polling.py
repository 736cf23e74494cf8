"""The ways to wait for sockets and files. asyncio runs on top unchanged."""

import select
import selectors
from typing import Any

from . import link, network, scheduler

_real_poll = select.poll


def _number(file: Any) -> int:
    return int(file if isinstance(file, int) else file.fileno())


class Poll:
    def __init__(self) -> None:
        self._simulated: dict[int, int] = {}
        self._real: dict[int, int] = {}

    def _events_of(self, file: Any) -> dict[int, int]:
        return self._real if 0 <= _number(file) < network.FIRST_DESCRIPTOR else self._simulated

    def register(self, file: Any, events: int = select.POLLIN | select.POLLOUT) -> None:
        self._events_of(file)[_number(file)] = events

    modify = register

    def unregister(self, file: Any) -> None:
        del self._events_of(file)[_number(file)]

    def _poll_real(self, milliseconds: float | None) -> list[tuple[int, int]]:
        poll = _real_poll()
        for number, wanted in self._real.items():
            poll.register(number, wanted)
        return poll.poll(milliseconds)

    def _ready(self) -> list[tuple[int, int]]:
        ready = self._poll_real(0) if self._real else []  # such as a pipe between two threads
        for number, wanted in self._simulated.items():
            if (s := network.sockets.get(number)) and (events := wanted & (s.readable() * select.POLLIN | s.writable() * select.POLLOUT)):
                ready.append((number, events))
        return ready

    def poll(self, milliseconds: float | None = None) -> list[tuple[int, int]]:
        if self._real and not self._simulated and link.has_children:  # they answer in real time
            return self._poll_real(milliseconds)
        scheduler.wait(self._ready, None if milliseconds is None or milliseconds < 0 else milliseconds / 1000)
        return self._ready()


class EPoll(Poll):
    """Its events have the numbers of Poll's."""

    def __init__(self, *_: object, **__: object) -> None:
        super().__init__()

    def poll(self, timeout: float | None = None, maxevents: int = -1) -> list[tuple[int, int]]:
        return super().poll(None if timeout is None else timeout * 1000)

    def close(self) -> None:
        pass


class Selector(selectors.PollSelector):
    _selector_cls = Poll


def _select(read: list[Any], write: list[Any], _: list[Any], timeout: float | None = None) -> tuple[list[Any], list[Any], list[Any]]:
    poll, writers = Poll(), {_number(file) for file in write}
    for number in writers:
        poll.register(number, select.POLLOUT)
    for file in read:
        poll.register(file, select.POLLIN | select.POLLOUT * (_number(file) in writers))
    ready = dict(poll.poll(None if timeout is None else timeout * 1000))
    readable = [file for file in read if ready.get(_number(file), 0) & (select.POLLIN | select.POLLHUP)]
    return readable, [file for file in write if ready.get(_number(file), 0) & select.POLLOUT], []


def replacements() -> list[tuple[object, str, Any]]:
    everywhere: list[tuple[object, str, Any]] = [
        (select, "select", _select),
        (select, "poll", Poll),
        (select, "epoll", EPoll),
        (selectors, "DefaultSelector", Selector),
        (selectors, "PollSelector", Selector),
        (selectors, "EpollSelector", Selector),
        (selectors, "KqueueSelector", Selector),
    ]
    return [(owner, name, replacement) for owner, name, replacement in everywhere if hasattr(owner, name)]
