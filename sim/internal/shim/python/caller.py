"""Calls the methods of one lock, as a thread or a task of the application would.

Both kinds of caller are coroutines. That of a thread never suspends, because its waits block.
"""

import asyncio
import collections
import contextlib
import contextvars
import inspect
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any

from . import clock, exceptions, frames, identity, link, network, scheduler, templates
from .link import Message

# The adapter's names, by those of the protocol.
METHODS = {name: name for name in ("acquire", "release", "hold", "run", "extend", "held", "lost", "fence", "close")} | {"try": "try_acquire"}
CANCEL_DELAY = 0.001  # seconds in which a cancellation passes through any number of tasks
CLOCK_POLLS = 100  # for each lease, if lost() depends on the time


def failure(error: BaseException) -> Message:
    text = exceptions.message(error)
    of_network: list[type] = []
    if text and network.last_error_reply.endswith(text):
        text = network.last_error_reply
    cause: BaseException | None = error
    for _ in range(8):  # a chain may have a cycle
        of_network += [kind for kind in type(cause).__mro__ if kind.__name__ in ("ConnectionError", "TimeoutError")]
        cause = cause and cause.__cause__
    text = f"{type(error).__name__}: {text}".removesuffix(": ")
    is_timeout = all(kind.__name__ == "TimeoutError" and not kind.__module__.startswith(("redis.", "valkey.")) for kind in of_network)
    kinds = {"network": bool(of_network), "timeout": is_timeout, "exit": link.describe_exit(error) if isinstance(error, SystemExit) else ""}
    return {"error": text, **kinds, "assertion": exceptions.is_assertion(error), "stack": frames.raised_at(error)}


def is_refusal(result: object) -> bool:
    """Reports whether a result is False, or the 0 of a script."""
    return isinstance(result, int) and not result


def admits(yielded: object) -> bool:
    """Reports whether a context manager lets its block work. Most that yield None do, but None is also a refused SET NX."""
    entry = network.entries.pop(link.call.get(), network.Entry())
    if yielded is None and entry.last_was_refused and not entry.was_granted:
        link.misused("hold yielded None after Redis refused its SET NX; let the adapter yield False if the block must not work, or else True")
    return yielded is not False


def complete(coroutine: Coroutine[Any, Any, None]) -> None:
    with contextlib.suppress(StopIteration):
        coroutine.send(None)


class Caller:
    """A thread that uses a lock."""

    def __init__(self, lock: int) -> None:
        self.lock = lock
        self.methods: dict[str, Callable[..., Any]] = {}
        self.calls: collections.deque[Message] = collections.deque()
        self.depth = 0  # how often it holds the lock
        self.told = False  # it has been told of the loss of this hold
        self.acquiring = 0  # the number of the running acquire
        self.poll_interval = 0
        self.manager: object = None  # of the latest block
        self.thread = scheduler.current
        self.holder = (self.thread, contextvars.Context())  # where the work runs

    # What a task does differently.

    def spawn(self, coroutine: Coroutine[Any, Any, None]) -> None:
        scheduler.spawn(lambda: complete(coroutine))

    def start(self, call: Callable[[], Message], make: Callable[[], object]) -> None:
        complete(self.main(call, make))

    def wake(self) -> None:
        pass

    def cancel(self, call: int) -> None:
        """Nothing can interrupt a thread."""

    async def cancel_work(self, reason: str) -> None:
        pass

    def stack(self) -> str:
        return self.thread.stack() if self.thread else ""

    async def wait(self, ready: Callable[[], object]) -> None:
        scheduler.wait(ready)

    async def resolve(self, result: Any) -> Any:
        if inspect.isawaitable(result):
            link.misused("a method of the lock returned an awaitable; write async def make_lock(env)")
        return result

    def callback(self, work: Callable[[], Coroutine[Any, Any, None]]) -> Callable[..., object]:
        return lambda *_, **__: complete(work())

    async def within(self, manager: Any, work: Callable[[], Awaitable[None]]) -> None:
        if not hasattr(manager, "__enter__"):
            link.misused("hold must return a context manager; for an asynchronous one, write async def make_lock(env)")
        with manager as acquired:
            if admits(acquired):
                await work()

    # What both do.

    async def main(self, new: Callable[[], Message], make: Callable[[], object]) -> None:
        link.building += 1
        try:
            identity.run_fork_hooks()
            lock = await self.resolve(make())
            identity.run_fork_hooks()  # of late imports
        except BaseException as error:
            self.answer(new(), failure(error))
            return
        finally:
            link.building -= 1
        find: Callable[[str], Any] = lock.get if isinstance(lock, dict) else lambda name: getattr(lock, name, None)
        self.methods = {name: method for name, own in METHODS.items() if callable(method := find(own))}
        call = new()
        self.check(lock)
        self.poll_interval = int(call["env"]["lease"] * 1e9 / CLOCK_POLLS)
        scheduler.observers.append(self.observe_loss)
        self.answer(call, {"methods": list(self.methods), "cancels": isinstance(self, AsyncCaller), "repeats": templates.paused_at})
        while True:
            await self.perform(await self.next_call())

    def check(self, lock: object) -> None:
        for name in lock if isinstance(lock, dict) else ():
            if name not in METHODS.values() or not callable(lock[name]):  # type: ignore[index]
                link.misused(f"make_lock returned {name!r}, which is not one of the functions {', '.join(METHODS.values())}")
        ways = [name for name in ("acquire", "hold", "run") if name in self.methods]
        if len(ways) > 1:
            link.misused(f"make_lock returned both {ways[0]} and {ways[1]}; return a dict with one of them")
        if not ways and "try" not in self.methods:
            link.misused("make_lock must return acquire and release, or hold, or run")
        if ("acquire" in self.methods or "try" in self.methods) and "release" not in self.methods:
            link.misused("make_lock returned no release")
        if ways and ways[0] != "acquire" and "try" in self.methods:
            link.misused(f"make_lock returned both {ways[0]} and try_acquire; test each on its own")
        for name in ways:
            with contextlib.suppress(ValueError):  # it has no signature
                try:
                    inspect.signature(self.methods[name]).bind(*[None] * (name == "run"), timeout=1)
                except TypeError:
                    link.misused(f"{name} must take the keyword argument timeout, as in lambda {'work, ' * (name == 'run')}timeout: ...")

    def submit(self, call: Message) -> None:
        if call["method"] == "close":  # it may come during the work, from another thread
            self.spawn(self.perform(call))
        elif call["method"] == "lost":  # after a pause, the holder may run before any timer
            self.observe_loss()
            self.answer(call, {})
        else:
            self.calls.append(call)
            self.wake()

    async def next_call(self) -> Message:
        await self.wait(lambda: self.calls)
        return self.calls.popleft()

    def answer(self, call: Message, outcome: Message) -> None:
        if self.acquiring == call["call"]:
            self.acquiring = 0
        link.emit("return", id=self.lock, call=call["call"], **outcome)

    async def attempt(self, action: Callable[[], object]) -> Message:
        try:
            return {"result": await self.resolve(action())}
        except SystemExit as error:
            link.exit_on_purpose(link.describe_exit(error), frames.raised_at(error))
        except BaseException as error:
            return failure(error)

    async def perform(self, call: Message) -> None:
        link.call.set(call["call"])
        name, time = call["method"], call.get("time", 0)
        if name in ("acquire", "try"):
            self.acquiring = call["call"]
        if name not in self.methods:
            await (self.enclose(call) if name == "acquire" else self.refuse(call))
            return
        if name == "release":
            self.depth = max(self.depth - 1, 0)
        method = self.methods[name]
        outcome = await self.attempt(lambda: method(timeout=time) if name == "acquire" else method(time) if name == "extend" else method())
        if "result" not in outcome:
            self.answer(call, outcome)
        elif name in ("acquire", "try") and outcome["result"] is None:  # as redis-py answers a refused SET NX
            self.answer(call, {"no": True, "null": True})
        elif name in ("acquire", "try", "held") and not isinstance(outcome["result"], int):
            link.misused(f"{METHODS[name]} returned {type(outcome['result']).__name__}; return True or False")
        elif name in ("acquire", "try") and outcome["result"]:
            await self.grant(call)
        else:
            self.answer(call, {"no": is_refusal(outcome["result"])})

    async def refuse(self, call: Message) -> None:
        """Answers a second release of a lock whose block has ended."""
        self.answer(call, {"no": True})

    async def grant(self, call: Message, caller: str = "") -> None:
        self.acquiring = 0
        fence = await self.attempt(self.methods.get("fence", int))
        if not isinstance(fence.get("result"), int):
            link.misused(f"fence must return an int, not {fence.get('error') or type(fence['result']).__name__}")
        self.depth, self.told = self.depth + 1, False
        self.holder = (scheduler.current, contextvars.copy_context())
        self.answer(call, {"fence": fence["result"], "caller": caller})

    async def enclose(self, call: Message) -> None:
        """Holds a lock that has a context manager or a callback, until simrun releases it."""
        entered: list[bool] = []
        release: list[Message] = []

        async def work() -> None:
            if release:  # the caller tries again
                link.emit("again", call=release[0]["call"], stack=frames.here())
                return
            entered.append(True)
            await self.grant(call, frames.here())
            while (inner := await self.next_call())["method"] != "release":
                await self.perform(inner)
            self.depth -= 1
            link.call.set(inner["call"])
            release.append(inner)
            self.wake()
            self.leave_block()
            if "error" in inner:
                inner["caller"] = frames.here() or self.block_stack()
                if inner.get("cancelled"):
                    await self.cancel_work(inner["error"])
                raise RuntimeError(inner["error"])

        if "run" in self.methods:
            outcome = await self.attempt(lambda: self.methods["run"](self.callback(work), timeout=call["time"]))
        else:
            outcome = await self.attempt_block(lambda: self.methods["hold"](timeout=call["time"]), work)
        failed = {} if "result" in outcome else outcome
        if not entered:
            self.answer(call, failed or {"no": True})
            return
        await self.wait(lambda: release)  # work that runs elsewhere goes on after the lock has returned
        self.answer(release[0], failed | {"caller": release[0].get("caller", "")})

    async def attempt_block(self, hold: Callable[[], object], work: Callable[[], Awaitable[None]]) -> Message:
        call = link.call.get()
        network.entries[call] = network.Entry()
        started_at = link.started_at.get()
        try:
            self.manager = hold()
            if not hasattr(self.manager, "gen"):  # a library's manager runs without any frame of the user's
                link.started_at.set(frames.defined_at(self.methods["hold"]) or started_at)
            await self.within(self.manager, work)
        except BaseException as error:
            return failure(error)
        finally:
            link.started_at.set(started_at)
            network.entries.pop(call, None)
        return {"result": None}

    def block_stack(self) -> str:
        """Returns where a context manager goes on when its block ends."""
        if generator := getattr(self.manager, "gen", None):
            return frames.awaiting(generator)
        return frames.defined_at(getattr(self.manager, "__aexit__", None) or getattr(self.manager, "__exit__", None))

    def leave_block(self) -> None:
        pass

    def tell_loss(self) -> None:
        if self.depth and not self.told:
            self.told = True
            link.emit("lost", id=self.lock)

    def observe_loss(self) -> int:
        """Asks lost() whenever its answer may have changed."""
        thread, context = self.holder
        if not thread or not self.depth or self.told or "lost" not in self.methods:
            return scheduler.NEVER
        readings = clock.readings
        thread.observe(lambda: context.run(self.ask_lost))
        return clock.now + self.poll_interval if clock.readings > readings and not self.told else scheduler.NEVER

    def ask_lost(self) -> None:
        outputs = len(link.out)
        try:
            lost = self.methods["lost"]()
        except scheduler.WouldWait:  # another thread has a mutex that it needs
            lost = False
        except Exception as error:
            link.finish("unknown", f"lost() raised {error!r}", frames.raised_at(error))
        if len(link.out) > outputs or inspect.isawaitable(lost):
            link.misused("lost must answer at once, without Redis; name a method that asks Redis held")
        if lost:
            self.tell_loss()


class AsyncCaller(Caller):
    """A task that uses a lock. A lock may cancel that task to stop its work."""

    def __init__(self, lock: int, spawn: Callable[[Coroutine[Any, Any, None]], None]) -> None:
        super().__init__(lock)
        self.spawn_task = spawn
        self.task: asyncio.Task[Any] | None = None
        self.wakers: list[asyncio.Future[None]] = []
        self.cancellation: asyncio.CancelledError | None = None  # by the lock, during the work
        self.cancelled = False  # by simrun

    def spawn(self, coroutine: Coroutine[Any, Any, None]) -> None:
        self.spawn_task(coroutine)

    def start(self, call: Callable[[], Message], make: Callable[[], object]) -> None:
        async def main() -> None:
            self.task = asyncio.current_task()
            await self.main(call, make)

        self.spawn(main())

    def wake(self) -> None:
        for waker in self.wakers:
            waker.get_loop().call_soon_threadsafe(lambda w: None if w.done() else w.set_result(None), waker)
        self.wakers.clear()

    def cancel(self, call: int) -> None:
        def interrupt(task: asyncio.Task[Any]) -> None:
            if self.acquiring == call:
                self.cancelled = task.cancel()

        if self.task:
            self.task.get_loop().call_soon_threadsafe(interrupt, self.task)

    async def cancel_work(self, reason: str) -> None:
        """Cancels the request's task, as a server does. That reaches the work unless the handler shields it."""
        if self.task:
            self.cancelled = self.task.cancel(reason)
            await asyncio.sleep(CANCEL_DELAY)

    def answer(self, call: Message, outcome: Message) -> None:
        # The task lives on, and asyncio.timeout must not see an old cancellation.
        while self.cancelled and self.task.uncancel():  # type: ignore[union-attr]
            pass
        self.cancelled = False
        super().answer(call, outcome)

    def stack(self) -> str:
        return frames.awaiting(self.task.get_coro()) if self.task else ""

    async def wait(self, ready: Callable[[], object]) -> None:
        while not ready():
            self.wakers.append(asyncio.get_running_loop().create_future())
            try:
                await self.wakers[-1]
            except asyncio.CancelledError as cancellation:
                self.cancellation = cancellation if self.depth else None
                self.tell_loss()

    async def resolve(self, result: Any) -> Any:
        return await result if inspect.isawaitable(result) else result

    def callback(self, work: Callable[[], Coroutine[Any, Any, None]]) -> Callable[..., object]:
        async def callback(*_: object, **__: object) -> None:
            await work()

        return callback

    async def within(self, manager: Any, work: Callable[[], Awaitable[None]]) -> None:
        if not hasattr(manager, "__aenter__"):
            manager = await self.resolve(manager)
        if not hasattr(manager, "__aenter__"):
            link.misused("hold must return an asynchronous context manager")
        async with manager as acquired:
            if admits(acquired):
                await work()

    def leave_block(self) -> None:
        """Work that was cancelled ends with that exception."""
        cancellation, self.cancellation = self.cancellation, None
        if cancellation:
            self.cancelled = True
            raise cancellation
