"""Reports the exceptions that no caller sees: those that end a thread or a task, and those that are only logged."""

import asyncio
import logging
import sys
from typing import Any

from . import frames, link, scheduler


def is_assertion(error: BaseException | None, depth: int = 0) -> bool:
    """Reports whether an exception is a failed assertion, or wraps one."""
    if error is None or depth > 8:  # a chain may have a cycle
        return False
    grouped = error.exceptions if isinstance(error, BaseExceptionGroup) else ()
    return isinstance(error, AssertionError) or any(is_assertion(inner, depth + 1) for inner in (error.__cause__, *grouped))


def message(error: BaseException) -> str:
    """Returns the text of an exception, or "" if its __str__ is broken."""
    try:
        return str(error)
    except Exception:
        return ""


def report(error: BaseException | None, uncaught: bool = False) -> None:
    if isinstance(error, Exception) and link.running and scheduler.current and (stack := frames.raised_at(error)):
        text = f"{type(error).__name__}: {message(error)}".removesuffix(": ")
        link.emit("raised", error=text, stack=stack, uncaught=uncaught, assertion=is_assertion(error))


def report_task(task: asyncio.Task[Any]) -> None:
    def after_waiters() -> None:
        unread = getattr(task, "_log_traceback", False)  # until somebody asks for the exception
        report(task.exception(), uncaught=unread)

    if getattr(task, "_exception", None):
        task.get_loop().call_soon(after_waiters)


_real_handle = logging.Logger.handle


def _handle(logger: logging.Logger, record: logging.LogRecord) -> None:
    report(sys.exception())
    _real_handle(logger, record)


def replacements() -> list[tuple[object, str, Any]]:
    return [(logging.Logger, "handle", _handle)]
