"""The adapter. It starts Django as any script of the project would."""

import os
from typing import Any

import django

os.environ["DJANGO_SETTINGS_MODULE"] = "shop.settings"
django.setup()


def make_lock(env: Any) -> dict[str, Any]:
    from shop.stock import stock_lock

    return {"hold": lambda timeout: stock_lock(env.key, wait=timeout)}
