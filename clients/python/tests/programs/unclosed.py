"""Leaves clients open beyond their event loops, as scripts and `async_to_sync` do. asyncio must log no error."""

import asyncio
import gc
import logging.handlers
import os
from functools import partial

from gramme.asyncio import Gramme

connect = partial(Gramme, os.environ["GRAMME_URL"], key=os.environ["GRAMME_KEY"], ca=os.environ["GRAMME_CA"])
logging.getLogger("asyncio").addHandler(errors := logging.handlers.BufferingHandler(1_000))
shared = connect()
for _ in range(3):
    asyncio.run(shared.bucket("values").get("a"))
    asyncio.run(connect().bucket("values").get("a"))
gc.collect()
assert not errors.buffer, errors.buffer
