"""Small programs whose events have one possible order. Run as a script, it prints them; as an adapter, it raises them."""

import asyncio
import concurrent.futures
import datetime
import queue
import threading
import time
from collections.abc import Callable

SHORT, LONG = 0.01, 600
events: list[object] = []
note = events.append


def outcome(action: Callable[[], object]) -> None:
    try:
        note(action())
    except Exception as error:
        note(type(error).__name__)


def timeouts() -> None:
    lock, condition = threading.Lock(), threading.Condition()
    full: queue.Queue[int] = queue.Queue(1)
    outcome(lock.release)
    outcome(lock.acquire)
    outcome(lambda: lock.acquire(timeout=SHORT))
    outcome(lambda: lock.acquire(False, SHORT))
    outcome(lambda: lock.acquire(timeout=-2))
    outcome(lambda: threading.Event().wait(-1))
    outcome(lambda: threading.Semaphore(0).acquire(timeout=SHORT))
    outcome(condition.wait)
    with condition:
        outcome(lambda: condition.wait(SHORT))
    outcome(lambda: full.get(timeout=SHORT))
    full.put(1)
    outcome(lambda: full.put(2, timeout=SHORT))
    outcome(lambda: time.sleep(-1))


def threads() -> None:
    go, mutex = threading.Event(), threading.RLock()
    waiter = threading.Thread(target=lambda: note(go.wait(LONG)))
    outcome(waiter.join)
    waiter.start()
    waiter.join(SHORT)
    note(waiter.is_alive())
    cancelled = threading.Timer(LONG, note, ["fired"])
    cancelled.start()
    cancelled.cancel()
    threading.Timer(SHORT, go.set).start()
    waiter.join()
    cancelled.join()
    note((waiter.is_alive(), waiter in threading.enumerate()))
    outcome(waiter.start)
    with mutex, concurrent.futures.ThreadPoolExecutor(1) as pool:
        outcome(pool.submit(mutex.acquire, timeout=SHORT).result)
        outcome(pool.submit(mutex.release).result)
        go.clear()
        outcome(lambda: pool.submit(go.wait).result(SHORT))
        note(pool.submit(note, "ran").cancel())
        go.set()


def clocks() -> None:
    for clock in time.monotonic, time.perf_counter:
        before = clock()
        time.sleep(SHORT)
        note(clock() > before)
    now = datetime.datetime.now(datetime.UTC)
    note(abs(now.timestamp() - time.time()) < LONG)
    note(abs(datetime.date.today() - now.date()).days <= 1)
    note(abs(int(time.strftime("%Y")) - now.year) <= 1)
    note(isinstance(now + datetime.timedelta(1), datetime.datetime))
    note(issubclass(type(datetime.datetime.min), datetime.datetime))


async def tasks() -> None:
    async def sleeper(name: str) -> None:
        try:
            note(name)
            await asyncio.sleep(LONG)
        finally:
            await asyncio.sleep(0)
            note(f"{name} ends")

    first = asyncio.create_task(sleeper("first"))
    asyncio.get_running_loop().call_soon(note, "soon")
    await asyncio.sleep(0)
    for awaited in asyncio.shield(first), first:
        try:
            await asyncio.wait_for(awaited, SHORT)
        except TimeoutError:
            note(first.cancelled())
    unstarted = asyncio.create_task(sleeper("unstarted"))
    unstarted.cancel()
    results = await asyncio.gather(unstarted, asyncio.to_thread(int), return_exceptions=True)
    note([type(result).__name__ for result in results])


timeouts()
threads()
clocks()
asyncio.run(tasks())
if __name__ != "__main__":
    raise RuntimeError(events)
print(events)
