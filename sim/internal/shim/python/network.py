"""Sockets whose other end is simrun. Only the simulated Redis can be reached, and TLS to it is plain text."""

import asyncio
import binascii
import errno
import itertools
import os
import re
import socket
import ssl
from collections.abc import Callable, Iterable
from typing import Any

from . import identity, link, scheduler

ADDRESS = "255.255.255.255"
FIRST_PORT, SENTINEL_PORT = 6379, 26379
FIRST_DESCRIPTOR = 1 << 20  # no real file has such a number

# Those of Redis, of Sentinel, and of the nodes in package topology. simrun knows which of them have a server.
ports: list[object] = [*range(FIRST_PORT, 6400), *range(SENTINEL_PORT, 26382), *range(46400, 46600)]
sockets: dict[int, Socket] = {}
_descriptors = itertools.count(FIRST_DESCRIPTOR)
last_error_reply = ""  # redis-py removes the first word, which says what kind of error it is

SET_NX = re.compile(rb"\*\d+\r\n\$3\r\nSET\r\n.*\r\nNX\r\n", re.DOTALL | re.IGNORECASE)
NIL = (b"$-1\r\n", b"_\r\n")


class Entry:
    """What Redis has answered to SET NX while a context manager was being entered."""

    was_granted = False
    last_was_refused = False


entries: dict[int, Entry] = {}  # by call


class Socket:
    """A stream to Redis, or one end of a pair. Datagrams are lost, and nobody connects to a listener."""

    family, type, proto = socket.AF_INET, socket.SOCK_STREAM, 0
    makefile = socket.socket.makefile
    _io_refs = 0  # for makefile

    def __init__(self, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None) -> None:
        if fileno is not None:
            link.refuse("a real socket", errno.ENOTSOCK)
        self._is_stream = type in (-1, socket.SOCK_STREAM)
        self._setting_for = 0  # the call whose SET NX awaits its reply
        self._id = next(_descriptors)
        self._timeout = socket.getdefaulttimeout()
        self._port = 0
        self._open = False
        self._error: int | None = None  # 0 at the end of the stream
        self._data = b""
        self._peer: Socket | None = None  # of a socket pair
        sockets[self._id] = self

    def readable(self) -> bool:
        return bool(self._data) or self._error is not None

    def writable(self) -> bool:
        return self._open or self._error is not None

    def _await(self, ready: Callable[[], bool], code: int = errno.EAGAIN) -> None:
        if not scheduler.wait(lambda: self._id < 0 or ready(), self._timeout):
            raise BlockingIOError(code, os.strerror(code)) if self._timeout == 0 else TimeoutError("timed out")
        if failure := errno.EBADF if self._id < 0 else not self._data and self._error:
            raise OSError(failure, os.strerror(failure))

    def connect(self, address: object) -> None:
        if not self._is_stream:
            return
        if not isinstance(address, tuple):
            link.refuse("a Unix socket", errno.ECONNREFUSED)
        if address[1] not in ports:
            port = int(address[1]) if address[1] in range(1 << 16) else 0  # the lock may pass anything
            link.refuse(f"a connection to port {address[1]}", errno.ECONNREFUSED, port)
        link.before_dependence()
        self._port = address[1]
        link.emit_request("dial", id=self._id, host=str(getattr(address[0], "name", address[0])), port=self._port)
        self._await(self.writable, errno.EINPROGRESS)

    def connect_ex(self, address: object) -> int:
        try:
            self.connect(address)
        except OSError as error:
            return error.errno or errno.ETIMEDOUT
        return 0

    def accept(self, *_: object) -> None:
        self._await(bool)

    recvfrom = accept

    def sendto(self, data: bytes, *_: object) -> int:
        return len(data)

    def send(self, data: bytes, flags: int = 0) -> int:
        if not self._is_stream:
            return len(data)
        if self._peer:
            self._peer._data += data
            return len(data)
        if not self._port:
            raise OSError(errno.ENOTCONN, os.strerror(errno.ENOTCONN))
        self._await(self.writable)
        call = link.call.get()
        self._setting_for = call if call in entries and SET_NX.match(data) else 0
        if call in entries:
            entries[call].last_was_refused = False
        link.emit_request("write", id=self._id, bytes=binascii.b2a_base64(data, newline=False).decode())
        return len(data)

    def sendall(self, data: bytes, flags: int = 0) -> None:
        self.send(data)

    def sendmsg(self, buffers: Iterable[bytes]) -> int:
        return self.send(b"".join(buffers))

    def recv(self, size: int, flags: int = 0) -> bytes:
        self._await(self.readable)
        data = self._data[:size]
        if not flags & socket.MSG_PEEK.value:
            self._data = self._data[size:]
        return data

    def recv_into(self, buffer: bytearray | memoryview, size: int = 0, flags: int = 0) -> int:
        data = self.recv(size or len(buffer), flags)
        buffer[: len(data)] = data
        return len(data)

    def shutdown(self, how: int) -> None:
        """Wakes a reader. The server learns of the end with close, which always follows."""
        if self._error is None and how != socket.SHUT_WR:
            self._error = 0

    def close(self) -> None:
        if sockets.pop(self._id, None) and self._port:
            link.emit("close", id=self._id)
        self._id = -1

    def __enter__(self) -> Socket:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def fileno(self) -> int:
        return self._id

    def settimeout(self, seconds: float | None) -> None:
        self._timeout = seconds

    def gettimeout(self) -> float | None:
        return self._timeout

    def setblocking(self, blocking: bool) -> None:
        self._timeout = None if blocking else 0

    def getblocking(self) -> bool:
        return self._timeout != 0

    def setsockopt(self, *_: object) -> None:
        pass

    bind = listen = set_inheritable = _decref_socketios = setsockopt

    def getsockopt(self, level: int, option: int) -> int:
        return (self._error or 0) if option == socket.SO_ERROR else 0

    def getpeername(self) -> tuple[str, int]:
        return ADDRESS, self._port

    def getsockname(self) -> tuple[str, int]:
        return ADDRESS if self._is_stream else _address_of(identity.host_name()), 0


def _refused(name: str) -> Callable[..., object]:
    return lambda *_, **__: link.refuse(f"socket.{name}", errno.EOPNOTSUPP)


# The class itself has the other methods of a real socket, because libraries wrap them while they load.
for _name in dir(socket.socket):
    if not _name.startswith("_") and not hasattr(Socket, _name):
        setattr(Socket, _name, _refused(_name))


def _receive(message: link.Message) -> None:
    global last_error_reply
    if not (s := sockets.get(message["id"])):
        return
    if message["do"] == "open":
        s._open = True
    elif message["do"] == "end":
        s._error = getattr(errno, message["error"]) if "error" in message else 0
    else:
        data = binascii.a2b_base64(message["bytes"])
        s._data += data
        if entry := entries.get(s._setting_for):
            entry.last_was_refused = data in NIL
            entry.was_granted |= data.startswith(b"+OK")
        if data.startswith(b"-"):
            last_error_reply = data[1:].partition(b"\r\n")[0].decode(errors="replace")


link.handlers.update(open=_receive, data=_receive, end=_receive)


def _socket_pair(*_: object) -> tuple[Socket, Socket]:
    a, b = Socket(), Socket()
    a._peer, b._peer = b, a
    return a, b


class Resolved(str):
    """An address that remembers its name, because all servers have the same one."""

    name: object


def _address_of(host: object) -> str:
    found = Resolved(identity.address_of(host) or ADDRESS)
    found.name = getattr(host, "name", host or "")
    return found


_real_create_connection = asyncio.BaseEventLoop.create_connection


def _create_connection(*args: Any, **options: Any) -> object:
    plain = {name: value for name, value in options.items() if not name.startswith(("ssl", "server_hostname"))}
    return _real_create_connection(*args, **plain)


def _resolve(host: object, port: int | str | None, *_: object, **__: object) -> list[tuple[int, int, int, str, tuple[str, int]]]:
    return [(socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_TCP, "", (_address_of(host), int(port or 0)))]


def replacements() -> list[tuple[object, str, Any]]:
    return [
        (socket, "socket", Socket),
        (socket, "socketpair", _socket_pair),
        (socket, "getaddrinfo", _resolve),
        (socket, "gethostbyname", _address_of),
        (socket, "gethostbyname_ex", lambda host: (host, [], [_address_of(host)])),
        (socket, "gethostbyaddr", lambda host: (host, [], [ADDRESS])),
        (ssl.SSLContext, "wrap_socket", lambda _, sock, *__, **___: sock),
        (ssl.SSLContext, "wrap_bio", lambda *_, **__: link.refuse("TLS in memory", errno.EOPNOTSUPP)),
        (ssl.SSLContext, "load_default_certs", lambda *_, **__: None),  # it takes long, for each connection
        (asyncio.BaseEventLoop, "create_connection", _create_connection),
    ]
