"""Loads the user's adapter, and passes each of simrun's calls to the caller of its lock."""

import asyncio
import collections
import datetime
import functools
import inspect
import json
import sys
import threading
import types
from collections.abc import Callable, Coroutine
from typing import Any

from . import exceptions, files, frames, link, network, scheduler
from .caller import AsyncCaller, Caller, complete, failure

MODULE = "simrun_adapter"
FIRST_PORT = network.FIRST_PORT

_callers: dict[int, Caller] = {}
_first_calls: collections.deque[link.Message] = collections.deque()  # up to the one for the first lock
thread_prefix = ""
_loop: asyncio.AbstractEventLoop | None = None
_is_blocked = False


class Env:
    """The settings from which an adapter builds its lock. Times are in seconds.

    The first lock's address is the same in all runs. Until the adapter reads another field, it can
    therefore run in a template.
    """

    def __init__(self, settings: Callable[[], link.Message], db: int = 0) -> None:
        self._settings = settings
        self.host, self.port, self.db = network.ADDRESS, FIRST_PORT, db
        self.sentinel_port = network.SENTINEL_PORT
        self.url = f"redis://{self.host}:{self.port}/{self.db}"

    key = property(lambda self: self._settings()["key"])
    owner = property(lambda self: self._settings()["owner"])
    lease = property(lambda self: self._settings()["lease"])
    renew = property(lambda self: self._settings()["renew"])
    replica_port = property(lambda self: self._settings()["replica"])

    @property
    def ports(self) -> list[int]:
        if not self._settings()["quorum"]:
            link.misused('env.ports is for a lock that needs a majority of servers; add options = {"quorum": True}')
        return list(self._settings()["ports"])


class EventLoop(asyncio.SelectorEventLoop):
    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        token = link.started_at.set(frames.here() or link.started_at.get())
        try:
            task = super().create_task(coro, **options)
            task.add_done_callback(exceptions.report_task)
            return task
        finally:
            link.started_at.reset(token)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        token = link.uncaught.set(context.get("exception"))
        try:
            super().call_exception_handler(context)
        except SystemExit as error:
            link.exit_on_purpose(link.describe_exit(error), frames.raised_at(error))
        finally:
            link.uncaught.reset(token)

    def add_signal_handler(self, *_: Any) -> None:  # type: ignore[override]
        """No signal ever arrives."""


def _spawn_task(coroutine: Coroutine[Any, Any, None]) -> None:
    """The first task's thread runs the event loop."""
    global _loop
    if _loop:
        _loop.call_soon_threadsafe(_loop.create_task, coroutine)
        return
    _loop = EventLoop()
    _loop.call_soon(_loop.create_task, coroutine)
    try:
        _loop.run_forever()
    except SystemExit as error:
        link.exit_on_purpose(link.describe_exit(error), frames.raised_at(error))
    except KeyboardInterrupt as error:
        link.finish("died", f"uncaught {error!r}", frames.raised_at(error))


def _load(path: str) -> types.ModuleType:
    module = sys.modules[MODULE] = types.ModuleType(MODULE)
    module.__file__ = path
    with open(path, "rb") as source:
        code = compile(source.read(), path, "exec")
    exec(code, module.__dict__)
    return module


def _next_first_call() -> link.Message:
    scheduler.wait(lambda: _first_calls)
    return _first_calls.popleft()


@functools.cache
def _first_new() -> link.Message:
    """Waits for simrun to ask for the first lock."""
    return _next_first_call()


def _option_text(value: object) -> str:
    return f"{value.total_seconds():f}s" if isinstance(value, datetime.timedelta) else repr(value)


def main(path: str) -> None:
    """Loads the adapter. Unless that is its first load, it builds the first lock before simrun asks for it."""
    try:
        module = _load(path)
        options = json.loads(json.dumps(getattr(module, "options", {}), default=_option_text))
    except BaseException as error:
        link.emit("return", call=_next_first_call()["call"], **failure(error))
        return
    if not callable(getattr(module, "make_lock", None)):
        link.misused("the function make_lock(env) is missing; simrun new lock.py writes an example")
    if not isinstance(options, dict):
        link.misused("options must be a dict")
    if files.greeting["first"]:
        call = _next_first_call()["call"]
        for operation in files.first_opens:
            link.allows(operation)
        link.emit("return", call=call, options=options)
        return
    if isinstance(sentinel_ports := options.get("sentinel_ports"), list):  # simrun rejects any other value
        network.ports += sentinel_ports
    _build(1, _first_new, Env(lambda: _first_new()["env"]))


def _build(lock: int, call: Callable[[], link.Message], env: Env) -> None:
    """Builds a lock, and then serves its calls."""
    threading.current_thread().name = f"{thread_prefix}{lock}"
    make_lock = sys.modules[MODULE].make_lock
    caller = _callers[lock] = AsyncCaller(lock, _spawn_task) if inspect.iscoroutinefunction(make_lock) else Caller(lock)
    caller.start(call, lambda: make_lock(env))


def rehearse(path: str) -> None:
    """Runs the adapter and an acquire without simrun, to see what they import."""
    sample = {"key": "lock:item", "owner": "A", "lease": 30.0, "renew": 10.0, "replica": FIRST_PORT, "ports": [FIRST_PORT], "quorum": True}

    async def resolve(result: Any) -> Any:
        return await result if inspect.isawaitable(result) else result

    async def acquire() -> None:
        link.building += 1
        lock = await resolve(make_lock(Env(lambda: sample)))
        link.building -= 1
        find: Callable[[str], Any] = lock.get if isinstance(lock, dict) else lambda name: getattr(lock, name, None)
        if find("hold"):
            manager = await resolve(find("hold")(timeout=1))
            await resolve((getattr(manager, "__aenter__", None) or manager.__enter__)())
        elif find("run"):
            await resolve(find("run")(lambda *_, **__: None, timeout=1))
        else:
            await resolve(find("acquire")(timeout=1) if find("acquire") else find("try_acquire")())

    make_lock = _load(path).make_lock
    if files.greeting["first"]:
        return
    (EventLoop().run_until_complete if inspect.iscoroutinefunction(make_lock) else complete)(acquire())


def _packages() -> dict[str, str]:
    """Returns the version of each loaded package. It leaves out lazy modules, which a look would load."""
    modules = {name: module for name, module in sys.modules.items() if "." not in name and type(module) is types.ModuleType}
    return {name: str(vars(module).get("__version__", "")) for name, module in modules.items()}


def _sources() -> list[str]:
    files = (vars(module).get("__file__") for module in list(sys.modules.values()) if type(module) is types.ModuleType)
    return [file for file in files if file and frames.is_project(file)]


def _call(message: link.Message) -> None:
    if message["method"] == "load" or (message["method"] == "new" and message["id"] == 1):
        _first_calls.append(message)
    elif message["method"] == "new":
        scheduler.spawn(lambda: _build(message["id"], lambda: message, Env(lambda: message["env"], message["env"]["db"])))
    elif message["method"] == "packages":
        link.emit("return", call=message["call"], packages=_packages(), sources=_sources())
    else:
        _callers[message["id"]].submit(message)


def _block(message: link.Message) -> None:
    """Keeps the event loop in a synchronous call, while other threads go on."""
    global _is_blocked
    _is_blocked = not message.get("ended")
    if _loop and _is_blocked:
        _loop.call_soon_threadsafe(scheduler.wait, lambda: not _is_blocked)


def _locate(message: link.Message) -> None:
    link.emit("located", stack=_callers[message["id"]].stack() if message["id"] in _callers else "")


link.handlers.update(call=_call, block=_block, locate=_locate, cancel=lambda message: _callers[message["id"]].cancel(message["call"]))
