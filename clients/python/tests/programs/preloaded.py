"""Uses gevent as `gunicorn -k gevent --preload` does: the clients exist before the worker patches `ssl`."""

import os
import ssl
from functools import partial

import gevent.monkey

from gramme import Gramme

connect, ca = partial(Gramme, os.environ["GRAMME_URL"], key=os.environ["GRAMME_KEY"]), os.environ["GRAMME_CA"]
clients = [connect(ca=ca), connect(tls=ssl.create_default_context(cafile=ca))]
clients[0].bucket("values").set("preloaded", 1)
for patches_threads in True, False:
    if not (worker := os.fork()):
        gevent.monkey.patch_all(thread=patches_threads)
        for client in clients:
            greenlets = [gevent.spawn(client.bucket("values").get, "preloaded") for _ in range(10)]
            assert [greenlet.get() for greenlet in greenlets] == [1] * 10
        break
    assert os.waitpid(worker, 0)[1] == 0
