"""The application's code, which knows nothing of simrun."""

import contextlib
from collections.abc import Iterator

from django.core.cache import cache


@contextlib.contextmanager
def stock_lock(item: str, wait: float) -> Iterator[None]:
    with cache.lock(f"stock:{item}", timeout=30, sleep=1, blocking_timeout=wait):
        yield
