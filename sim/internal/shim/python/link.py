"""The connection of one simulated process to simrun. wire.go describes its messages."""

import contextvars
import json
import os
import sys
from collections.abc import Callable
from types import FrameType
from typing import Any, NoReturn

from . import frames

Message = dict[str, Any]

# The call into the lock that started the running code. Threads and tasks inherit it.
call: contextvars.ContextVar[int] = contextvars.ContextVar("call", default=0)
# Where the running task or thread was started. A client may write from a task of its own.
started_at: contextvars.ContextVar[str] = contextvars.ContextVar("started_at", default="")
# The exception for which the running hook was called, because nothing has caught it.
uncaught: contextvars.ContextVar[BaseException | None] = contextvars.ContextVar("uncaught", default=None)

handlers: dict[str, Callable[[Message], None]] = {}
descriptor = -1  # until this is a fork
out: list[Message] = []
steps = 0
running = False  # simrun waits for the end of a step
building = 0  # how many calls of make_lock are running
has_children = False  # loading has started a real program
_asking = False

_read, _write, _exit = os.read, os.write, os._exit
_encode = json.JSONEncoder(separators=(",", ":")).encode


def ignore() -> None:
    pass


# These are called before code learns which client it is, and before it depends on its run; see templates.py.
before_individual_act: Callable[[], None] = ignore
before_dependence: Callable[[], None] = ignore


def is_loading(frame: FrameType | None) -> bool:
    """Reports whether a thread loads code or builds a lock. That is not the lock's behaviour."""
    return building > 0 or frames.is_importing(frame)


def emit(do: str, **fields: object) -> None:
    out.append({"do": do, **fields})


def emit_request(do: str, **fields: object) -> None:
    """Emits an output together with the call and the lines that caused it, those that started the thread last."""
    emit(do, call=call.get(), stack=frames.here() + started_at.get(), **fields)


def send(answer: Message) -> None:
    global running
    running = False
    _write_line(answer)


def _write_line(answer: Message) -> None:
    data = _encode(answer).encode() + b"\n"
    try:
        while data:
            data = data[_write(descriptor, data) :]
    except OSError:  # the run is over
        _exit(0)


def _read_line() -> bytes:
    line = b""
    while not line.endswith(b"\n"):
        try:
            line += _read(descriptor, 1 << 16) or _exit(0)
        except OSError:
            _exit(0)
    return line


def receive() -> Message:
    global running, steps
    line = _read_line()
    running, steps = True, steps + 1
    step: Message = json.loads(line)
    return step


def allows(operation: Message) -> bool:
    """Asks simrun whether a real file may be changed."""
    global _asking
    before_dependence()
    if _asking or not running:  # a finalizer has interrupted another message
        return False
    _asking = True
    try:
        _write_line({"asks": operation})
        return _read_line() == b"true\n"
    finally:
        _asking = False


def finish(do: str, error: str, stack: str | None = None, **more: str) -> NoReturn:
    """Ends the process with a last output."""
    before_dependence()
    emit(do, error=error, stack=frames.here() if stack is None else stack, **more)
    send({"out": out})
    _exit(0)


def exit_on_purpose(how: str, stack: str | None = None) -> NoReturn:
    """Ends the process because its code has asked for that. A hook for uncaught exceptions only reports a crash."""
    if error := uncaught.get():
        finish("died", f"{how} after an uncaught {error!r}", frames.raised_at(error) or stack)
    finish("died", how, stack, exit=how)


def describe_exit(error: SystemExit) -> str:
    return f"the process ended with {error!r}"


def unsupported(what: str, stack: str | None = None) -> NoReturn:
    finish("unknown", f"{what} is not simulated", stack)


def refuse(what: str, code: int, port: int = 0) -> NoReturn:
    """Fails an operation that would leave the simulation. simrun decides whether that spoils the run."""
    emit("refused", error=what, port=port, call=0 if is_loading(sys._getframe()) else call.get(), stack=frames.here() or started_at.get())
    raise OSError(code, os.strerror(code))


def misused(problem: str) -> NoReturn:
    """Ends the run as unknown, because the adapter has a mistake."""
    finish("unknown", problem)
