"""Runs one thread at a time. Threads are real, and each runs until it waits."""

import _thread
import collections
import contextvars
import math
import sys
from collections.abc import Callable
from types import FrameType
from typing import NoReturn

from . import clock, frames, link

NEVER = 2**62

_start_thread, _allocate_lock = _thread.start_new_thread, _thread.allocate_lock


class Task:
    """A thread. It runs only after it has been handed the baton."""

    def __init__(self) -> None:
        self.baton = _allocate_lock()
        self.baton.acquire()
        self.ready: Callable[[], object] = lambda: True
        self.until = NEVER
        self.ident = 0  # until its real thread exists
        self.errand: Callable[[], None] | None = None  # see observe

    def take_baton(self) -> None:
        self.baton.acquire()
        while errand := self.errand:
            self.errand = None
            errand()
            self.baton.acquire()

    def observe(self, code: Callable[[], None]) -> None:
        """Lets an observer run code on this thread, which is waiting, so that it sees the thread's local state."""
        if self.ident == _thread.get_ident():
            code()
            return
        done = Task().baton

        def errand() -> None:
            try:
                code()
            finally:
                done.release()

        self.errand = errand
        self.baton.release()
        done.acquire()

    def frame(self) -> FrameType | None:
        return sys._current_frames().get(self.ident)

    def stack(self) -> str:
        return frames.describe(frames.outward(self.frame()))


class WouldWait(BaseException):
    """Code that the scheduler itself calls has tried to wait."""


current: Task | None = None  # None while the scheduler calls an observer
waiting: list[Task] = []
# Each is called when all threads wait. It returns when to call it again, or NEVER.
observers: list[Callable[[], int]] = []

# A thread that has finished waits here. Its real end runs finalizers, and would race with the next thread.
_finished: collections.deque[Task] = collections.deque()
_MAX_FINISHED = 256
# A fork has only one thread, so those of a template start in each fork.
_postponed: list[Callable[[], None]] = []
# The threads that imports have started, by the line that started them.
import_threads: dict[str, Callable[[], object]] = {}
# Those that wait in native code, as for a download. They never run, because they would stop all others.
blocked_threads: set[str] = set()


def wait(ready: Callable[[], object], seconds: float | None = None) -> bool:
    """Lets the other threads run until ready() or the timeout. Returns whether it is ready."""
    if ready():
        return True
    if seconds is not None and seconds <= 0:
        return False
    link.before_dependence()
    if not (task := current):
        raise WouldWait
    task.ready = ready
    task.until = NEVER if seconds is None or seconds * 1e9 >= NEVER else clock.now + math.ceil(seconds * 1e9)
    waiting.append(task)
    _hand_over(task)
    return bool(ready())


def sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    if not import_threads and frames.is_importing(sys._getframe()):
        clock.skip(seconds)
    else:
        wait(bool, max(seconds, 1e-6))


def spawn(run: Callable[[], object]) -> Task:
    """Starts a thread. It belongs to the same call as its creator, and runs once that waits."""
    task, context, place = Task(), contextvars.Context(), frames.here()
    if frames.is_importing(sys._getframe()):
        origin = "\n".join(place.splitlines()[:2])
        if origin in blocked_threads:
            return task
        import_threads[origin] = run
    context.run(link.call.set, link.call.get())
    context.run(link.started_at.set, place or link.started_at.get())
    waiting.append(task)

    def start_thread() -> None:
        task.ident = _start_thread(_thread_main, (task, context, run))

    if link.descriptor < 0:
        _postponed.append(start_thread)
    else:
        start_thread()
    return task


def run_first(run: Callable[[], object]) -> NoReturn:
    """Makes the interpreter's main thread the first simulated one."""
    global current
    current = Task()
    current.ident = _thread.get_ident()
    current.baton.release()
    _thread_main(current, contextvars.Context(), run)
    while True:  # the end of the main thread would end the process
        Task().baton.acquire()


def _thread_main(task: Task, context: contextvars.Context, run: Callable[[], object]) -> None:
    task.baton.acquire()
    try:
        context.run(run)
    except BaseException as error:  # the callers of spawn catch what the lock raises
        link.finish("unknown", f"simrun's shim failed with {error!r}; please report it", frames.raised_at(error))
    _finished.append(task)
    if len(_finished) > _MAX_FINISHED:
        _finished.popleft().baton.release()
    _hand_over(task)


def start() -> None:
    """Begins the first step of a fork."""
    for start_thread in _postponed:
        start_thread()
    _receive()


def _hand_over(mine: Task) -> None:
    global current
    while not (task := _runnable()):
        current = None
        soonest = min([observe() for observe in observers] + [t.until for t in waiting], default=NEVER)
        if _runnable():  # an observer has woken it
            continue
        link.send({"next": soonest if soonest < NEVER else 0, "out": link.out, "readWall": clock.read_wall})
        link.out.clear()
        _receive()
    waiting.remove(task)
    current = task
    if task is not mine:
        task.baton.release()
        mine.take_baton()


def _runnable() -> Task | None:
    for task in waiting:
        if task.until <= clock.now or task.ready():
            return task
    return None


def _receive() -> None:
    step = link.receive()
    while (inputs := step["in"] or ()) and inputs[0]["do"] == "locate":
        link.handlers["locate"](inputs[0])
        link.send({"out": link.out})
        link.out.clear()
        step = link.receive()
    clock.advance(step)
    for message in inputs:
        link.handlers[message["do"]](message)
