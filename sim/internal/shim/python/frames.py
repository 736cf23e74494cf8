"""Finds the lock's own frames: those outside the standard library, the Redis client and the shim."""

import functools
import glob
import os
import re
import sys
import sysconfig
from collections.abc import Iterable, Iterator
from types import FrameType

STANDARD = (sysconfig.get_path("stdlib") + os.sep, os.path.dirname(os.__file__) + os.sep, "<")
PACKAGES = re.compile(r"[/\\](site|dist)-packages[/\\]")
# redis-py has a lock of its own, in lock.py.
CLIENT = re.compile(r"(?<=[/\\])(redis|aioredis|valkey|django_redis|hiredis|async_timeout)[/\\](?!(asyncio[/\\])?lock\.py$)")
# All commands pass through these methods, which a subclass of the client may override.
COMMAND_WRAPPERS = {"execute_command", "immediate_execute_command", "send_command", "send_packed_command", "parse_response"}
DEPTH = 6  # beyond it, only the project's frames are kept


@functools.cache
def is_own(file: str) -> bool:
    if is_client(file):
        return False
    return bool(PACKAGES.search(file)) or not file.startswith(STANDARD)


@functools.cache
def is_client(file: str) -> bool:
    """Reports whether a file belongs to an installed Redis client. A project may have a folder of the same name."""
    return any(is_installed(file[: match.start()], match[1]) for match in CLIENT.finditer(file))


def is_installed(folder: str, package: str) -> bool:
    return bool(PACKAGES.search(folder[-15:]) or glob.glob(f"{glob.escape(folder)}{package}-*.dist-info"))


@functools.cache
def is_project(file: str) -> bool:
    """Reports whether a file is the user's, and no installed library."""
    return is_own(file) and not PACKAGES.search(file)


def outward(frame: FrameType | None) -> Iterator[tuple[FrameType, int]]:
    while frame:
        yield frame, frame.f_lineno
        frame = frame.f_back


def importing(frame: FrameType | None) -> list[FrameType]:
    """Returns the top levels of modules that a thread is running, the innermost first."""
    found = []
    while frame:  # each sleep asks, so this avoids the costly line numbers of outward
        if frame.f_code.co_name == "<module>" and not frame.f_code.co_filename.startswith("<"):
            found.append(frame)
        frame = frame.f_back
    return found


def is_importing(frame: FrameType | None) -> bool:
    return bool(importing(frame))


def is_trusted_import() -> bool:
    """Reports whether the standard library or the Redis client is being imported. Both survive a fork."""
    return any(not is_own(f.f_code.co_filename) for f in importing(sys._getframe())[:1])


def only_detects_forks(frame: FrameType) -> bool:
    """Reports whether code that asks for the process ID keeps it from Redis."""
    return is_client(frame.f_code.co_filename) or frame.f_globals.get("__name__") == "logging"


def describe(frames: Iterable[tuple[FrameType, int]]) -> str:
    """Formats the lock's frames, the innermost first, as Go prints a stack. A recursion is cut short."""
    own = [(f.f_code, line) for f, line in frames if is_own(f.f_code.co_filename)]
    wrapped = max((i + 1 for i, (code, _) in enumerate(own[:-1]) if code.co_name in COMMAND_WRAPPERS), default=0)
    shown, rest = own[wrapped : wrapped + DEPTH], own[wrapped + DEPTH :]
    shown += dict.fromkeys((code, line) for code, line in rest if is_project(code.co_filename))
    return "".join(f"{code.co_name}\n\t{code.co_filename}:{line}\n" for code, line in shown)


_described: dict[tuple[tuple[str, int, int], ...], str] = {}


def here() -> str:
    own, frame = [], sys._getframe(1)
    while outer := frame.f_back:
        if is_own(frame.f_code.co_filename):
            own.append(frame)
        frame = outer
    # This is the hot path, and a line number is costly.
    key = tuple((f.f_code.co_filename, id(f.f_code), f.f_lasti) for f in own)
    if key not in _described:
        _described[key] = describe((f, f.f_lineno) for f in own)
    return _described[key]


def raised_at(error: BaseException) -> str:
    if isinstance(error, SyntaxError) and error.filename:
        return f"<module>\n\t{error.filename}:{error.lineno}\n"
    frames, entry = [], error.__traceback__
    while entry:
        frames.append((entry.tb_frame, entry.tb_lineno))
        entry = entry.tb_next
    return describe(reversed(frames))


def defined_at(function: object) -> str:
    code = getattr(function, "__code__", None)
    return f"{code.co_name}\n\t{code.co_filename}:{code.co_firstlineno}\n" if code and is_own(code.co_filename) else ""


def awaiting(coroutine: object) -> str:
    """Returns where a suspended coroutine waits."""
    frames = []
    while frame := getattr(coroutine, "cr_frame", None) or getattr(coroutine, "gi_frame", None) or getattr(coroutine, "ag_frame", None):
        frames.append((frame, frame.f_lineno))
        coroutine = getattr(coroutine, "cr_await", None) or getattr(coroutine, "gi_yieldfrom", None)
    return describe(reversed(frames))
