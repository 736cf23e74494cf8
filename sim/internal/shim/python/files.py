"""Reports the files that the lock creates, and asks simrun before each change of one."""

import binascii
import errno
import fcntl
import functools
import os
import sys
import urllib.parse
from collections.abc import Sequence
from importlib.machinery import SourceFileLoader
from typing import Any

from . import frames, link

# Each audit event with what it does, the index of its path, and that of the folder in which a relative path begins.
CHANGES: dict[str, Sequence[tuple[str, int, int | None]]] = {
    "os.mkdir": [("create", 0, 2)],
    "os.link": [("create", 1, 3)],
    "os.symlink": [("create", 1, 2)],
    "os.remove": [("remove", 0, 1)],
    "os.rmdir": [("remove", 0, 1)],
    "os.rename": [("rename", 0, 2), ("replace", 1, 3)],
    "os.truncate": [("overwrite", 0, None)],
    "os.chmod": [("modify", 0, 2)],
    "os.chown": [("modify", 0, 3)],
    "os.utime": [("modify", 0, 3)],
}
EVENTS = {"open", "sqlite3.connect", *CHANGES}
CHANGING_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_TRUNC | os.O_CREAT
MAX_PATH = 1024  # on macOS

_real_os_open, _real_get_data, _real_set_data = os.open, SourceFileLoader.get_data, SourceFileLoader.set_data
greeting: link.Message = {}  # see language.go
first_opens: list[link.Message] = []  # of the first load, which may open any file
_writes_bytecode = False


def _path_of(descriptor: int) -> str:
    """Returns "" if the descriptor is not open."""
    try:
        if sys.platform == "darwin":
            return os.fsdecode(fcntl.fcntl(descriptor, fcntl.F_GETPATH, bytes(MAX_PATH)).rstrip(b"\0"))
        return os.readlink(f"/proc/self/fd/{descriptor}")
    except OSError:
        return ""


def _absolute(file: Any, folder: int | None = None) -> str:
    """Takes a path or a descriptor, and the descriptor of the folder in which a relative path begins."""
    path = _path_of(file) if isinstance(file, int) else os.fsdecode(file)
    return path if os.path.isabs(path) else os.path.join(os.getcwd() if folder is None or folder < 0 else _path_of(folder), path)


def _is_surely_allowed(do: str, path: str, flags: int) -> bool:
    """A question stops the template, so each process would repeat the rest of the loading."""
    real = os.path.realpath(path)
    if do == "open" and real in (logs := greeting["logs"] or {}):
        return bool(logs[real] == "overwrite" if flags & os.O_TRUNC else flags & os.O_APPEND)
    is_writable = any((real + os.sep).startswith(os.path.join(folder, "")) for folder in greeting["writable"])
    return is_writable or real == os.devnull or (do == "create" and os.path.lexists(path))


def _ask(do: str, path: str, flags: int = 0) -> None:
    if _writes_bytecode or _is_surely_allowed(do, path, flags):
        return
    encoded = binascii.b2a_base64(os.fsencode(path), newline=False).decode()
    operation = {"do": do, "path": encoded, "flags": flags, "stack": frames.here() + link.started_at.get()}
    if greeting["first"] and do == "open":
        first_opens.append(operation)
    elif not link.allows(operation):
        raise PermissionError(errno.EPERM, os.strerror(errno.EPERM), path)


def _note_creation(path: str) -> None:
    if link.call.get() and not link.is_loading(sys._getframe()):
        link.emit_request("file", file=os.path.abspath(path))


def _before_open(path: str, flags: int) -> None:
    if flags & (os.O_CREAT | os.O_APPEND) == os.O_CREAT:  # a log only appends
        _note_creation(path)
    _ask("open", path, flags)


def _before_sqlite(database: str) -> None:
    """SQLite opens its file in native code."""
    path, parameters = database, ""
    if database.startswith("file:"):
        address = urllib.parse.urlsplit(database)
        path, parameters = urllib.parse.unquote(address.path), address.query
    if path not in ("", ":memory:") and not {"mode=ro", "mode=memory", "immutable=1"}.intersection(parameters.split("&")):
        _ask("open", _absolute(path), os.O_RDWR)


def audit(event: str, args: tuple[Any, ...]) -> None:
    if event == "open" and args[2] & CHANGING_FLAGS and not isinstance(args[0], int):
        _before_open(_absolute(args[0]), args[2])
    elif event == "sqlite3.connect":
        _before_sqlite(os.fsdecode(args[0]))
    for do, file, folder in CHANGES.get(event, ()):
        path = _absolute(args[file], args[folder] if folder else None)
        if event == "os.mkdir":
            _note_creation(path)
        _ask(do, path)


def _os_open(path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> int:
    """The audit event lacks dir_fd."""
    if dir_fd is not None and flags & CHANGING_FLAGS:
        return _real_os_open(_absolute(path, dir_fd), flags, mode)
    return _real_os_open(path, flags, mode, dir_fd=dir_fd)


def _bytecode_copy(path: str) -> str:
    """Only the first load writes the real caches. Later ones keep theirs in the temporary folder."""
    return path if greeting["first"] else f"{greeting['temp']}/bytecode/{path}"


def _get_data(loader: SourceFileLoader, path: str) -> bytes:
    has_copy = str(path).endswith(".pyc") and os.path.exists(_bytecode_copy(path))
    return _real_get_data(loader, _bytecode_copy(path) if has_copy else path)


def _set_data(loader: SourceFileLoader, path: str, data: bytes, **options: Any) -> None:
    global _writes_bytecode
    _writes_bytecode = True
    try:
        _real_set_data(loader, _bytecode_copy(path), data, **options)
    finally:
        _writes_bytecode = False


def replacements() -> list[tuple[object, str, Any]]:
    open_descriptor = staticmethod(functools.wraps(_real_os_open)(_os_open))  # like a built-in, it does not become a method in a class
    return [
        (os, "open", open_descriptor),
        (os, "supports_dir_fd", os.supports_dir_fd | {open_descriptor}),
        (SourceFileLoader, "get_data", _get_data),
        (SourceFileLoader, "set_data", _set_data),
    ]
