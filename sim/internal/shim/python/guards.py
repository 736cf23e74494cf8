"""Keeps a process on its own machine, which has no network. All that cannot reach another machine is allowed."""

import errno
import fcntl
import os
import signal
import socket
import subprocess
import sys
import time
import types
from typing import Any, NoReturn

from . import files, frames, identity, link, scheduler

# These are audit events. The simulated sockets raise none.
CHILD_EVENTS = {"subprocess.Popen", "os.system", "os.posix_spawn"}
COPY_EVENTS = {"os.fork", "os.forkpty", "os.exec"}
SOCKET_EVENTS = {"socket.connect", "socket.sendto", "socket.sendmsg"}
LOOKUP_EVENTS = {"socket.getaddrinfo", "socket.gethostbyname", "socket.gethostbyaddr", "socket.getnameinfo"}
GUARDED_EVENTS = CHILD_EVENTS | COPY_EVENTS | SOCKET_EVENTS | LOOKUP_EVENTS

# These ask other programs about the system.
PROBING_MODULES = {"platform", "ctypes.util", "uuid"}

STALL_SECONDS = 3
LOADING_IDLE_SECONDS = 60  # a child process may be at work

_sleep, _cpu_time = time.sleep, time.process_time
offline = False  # the system keeps child processes from the network


def audit(event: str, args: tuple[Any, ...]) -> None:
    if event in files.EVENTS:
        files.audit(event, args)
    if event not in GUARDED_EVENTS:
        return
    callers = [frame.f_globals.get("__name__", "") for frame, _ in frames.outward(sys._getframe(1))]
    if {"_simrun.templates", "_simrun.preload"}.intersection(callers[:2]):
        return
    if event in LOOKUP_EVENTS:
        raise socket.gaierror(socket.EAI_AGAIN, "Temporary failure in name resolution")
    if event in SOCKET_EVENTS:
        link.refuse("a real socket", errno.ENETUNREACH)
    probes = link.is_loading(sys._getframe()) or PROBING_MODULES.intersection(callers)
    if event in COPY_EVENTS or not (probes and offline):
        link.refuse("a child process", errno.EPERM)
    link.has_children = True


def watch() -> NoReturn:
    """Ends the process if a step takes too long. Loading may compute for any time."""
    steps, idle, began = 0, 0, 0.0
    while True:
        before = _cpu_time()
        _sleep(1)
        task = scheduler.current
        if steps != link.steps or not link.running:
            steps, idle, began = link.steps, 0, _cpu_time()
            continue
        # A step that only lacks a core still gets some time on it.
        idle = idle + 1 if _cpu_time() - before < 0.001 else 0
        stack, loads = task.stack() if task else "", link.is_loading(task.frame() if task else None)
        if loads:
            began = _cpu_time()
        if _cpu_time() - began > STALL_SECONDS:
            link.unsupported("a loop that never waits", stack)
        if idle >= (LOADING_IDLE_SECONDS if loads else STALL_SECONDS):
            link.unsupported("a wait in native code", stack)


def _alarm(seconds: float) -> int:
    """An alarm would interrupt the lock. One that only guards an import never rings."""
    if seconds and not link.is_loading(sys._getframe()):
        link.unsupported("a timer that sends a signal")
    return 0


def _set_timer(which: int, seconds: float, interval: float = 0) -> tuple[float, float]:
    return _alarm(seconds), 0


def _kill(pid: int, number: int) -> None:
    if pid != identity.getpid():
        raise ProcessLookupError(errno.ESRCH, os.strerror(errno.ESRCH))
    if number in _handlers or number == signal.SIGINT:
        link.unsupported("a signal")
    if number:
        link.exit_on_purpose(f"the process sent itself {signal.Signals(number).name}")


_handlers: dict[int, object] = {}


def _signal(number: int, handler: object) -> object:
    """Accepts a handler from any thread. No signal ever arrives."""
    previous, _handlers[number] = _handlers.get(number, signal.SIG_DFL), handler
    return previous


_file_locks: dict[int, int] = {}  # the descriptor that holds the lock, by inode


def _flock(file: Any, operation: int) -> None:
    """Locks a file among the threads of this process. A real lock would keep the other clients out too."""
    descriptor = file if isinstance(file, int) else file.fileno()
    inode = os.fstat(descriptor).st_ino

    def is_free() -> bool:
        holder = _file_locks.get(inode, descriptor)
        try:
            return holder == descriptor or os.fstat(holder).st_ino != inode
        except OSError:  # the holder has closed the file
            return True

    if operation & fcntl.LOCK_UN:
        if is_free():
            _file_locks.pop(inode, None)
    elif not scheduler.wait(is_free, 0 if operation & fcntl.LOCK_NB else None):
        raise BlockingIOError(errno.EWOULDBLOCK, os.strerror(errno.EWOULDBLOCK))
    elif operation & fcntl.LOCK_EX:
        _file_locks[inode] = descriptor


def replacements() -> list[tuple[object, str, Any]]:
    return [
        (subprocess, "time", types.SimpleNamespace(sleep=_sleep)),  # a child runs in real time
        (fcntl, "flock", _flock),
        (fcntl, "lockf", lambda *_, **__: None),  # such a lock never excludes its own process
        (signal, "alarm", _alarm),
        (signal, "setitimer", _set_timer),
        (signal, "signal", _signal),
        (os, "kill", _kill),
        (os, "killpg", _kill),
        (os, "_exit", lambda code: link.exit_on_purpose(f"the process called os._exit({code})")),
        (os, "abort", lambda: link.exit_on_purpose("the process called os.abort()")),
    ]
