"""Threads and locks on the scheduler. RLock, Condition, Event, Semaphore, Timer and Queue build on Lock."""

import _thread
import concurrent.futures
import contextlib
import queue
import threading
import time
from collections.abc import Callable
from typing import Any

from . import exceptions, frames, link, scheduler

# These names are private, and the nightly tests run on each supported version for that reason.
_private: Any = threading


class Lock:
    def __init__(self) -> None:
        self._held = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if not blocking and timeout != -1:
            raise ValueError("can't specify a timeout for a non-blocking call")
        if timeout < 0 and timeout != -1:
            raise ValueError("timeout value must be positive")
        if self._held and not (blocking and scheduler.wait(lambda: not self._held, None if timeout < 0 else timeout)):
            return False
        self._held = True
        return True

    def release(self) -> None:
        if not self._held:
            raise RuntimeError("release unlocked lock")
        self._held = False

    def locked(self) -> bool:
        return self._held

    def _at_fork_reinit(self) -> None:
        self._held = False

    __enter__ = acquire

    def __exit__(self, *_: object) -> None:
        self.release()


def _start(thread: Any) -> None:
    def register(ident: int) -> None:
        thread._ident = ident
        _private._active[ident] = thread

    def run() -> None:
        register(_thread.get_ident())
        try:
            thread.run()
        except BaseException as error:  # it ends only this thread
            exceptions.report(error, uncaught=True)
            link.uncaught.set(None if isinstance(error, SystemExit) else error)
            with contextlib.suppress(Exception):
                threading.excepthook(threading.ExceptHookArgs((type(error), error, error.__traceback__, thread)))
        finally:
            thread._simrun_alive = False
            del _private._active[thread._ident]

    if thread._started.is_set():
        raise RuntimeError("threads can only be started once")
    if ident := scheduler.spawn(run).ident:
        register(ident)
    thread._simrun_alive = True
    thread._started.set()


def _is_alive(thread: Any) -> bool:
    return bool(getattr(thread, "_simrun_alive", thread._started.is_set()))


def _join(thread: Any, timeout: float | None = None) -> None:
    if not thread._started.is_set():
        raise RuntimeError("cannot join thread before it is started")
    if thread is threading.current_thread():
        raise RuntimeError("cannot join current thread")
    scheduler.wait(lambda: not _is_alive(thread), timeout)


def _start_new_thread(function: Callable[..., object], args: tuple[object, ...], kwargs: dict[str, object] | None = None) -> int:
    def run() -> None:
        with contextlib.suppress(BaseException):
            function(*args, **kwargs or {})

    return scheduler.spawn(run).ident


_real_submit = concurrent.futures.ThreadPoolExecutor.submit


def _submit(executor: Any, function: Callable[..., object], /, *args: object, **kwargs: object) -> object:
    """A pool's threads serve many calls, so each job carries its own."""
    call, started_at = link.call.get(), frames.here() or link.started_at.get()

    def job() -> object:
        link.call.set(call)
        link.started_at.set(started_at)
        try:
            return function(*args, **kwargs)
        except Exception as error:
            exceptions.report(error)
            raise

    return _real_submit(executor, job)


def replacements() -> list[tuple[object, str, Any]]:
    return [
        (time, "sleep", scheduler.sleep),
        (threading, "Lock", Lock),
        (threading, "_allocate_lock", Lock),
        (threading, "_CRLock", None),
        (threading.Thread, "start", _start),
        (threading.Thread, "is_alive", _is_alive),
        (threading.Thread, "join", _join),
        (_thread, "start_new_thread", _start_new_thread),
        (queue, "SimpleQueue", getattr(queue, "_PySimpleQueue")),  # noqa: B009 - it is private
        (concurrent.futures.ThreadPoolExecutor, "submit", _submit),
    ]
