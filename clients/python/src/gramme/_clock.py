"""The clock of deadlines and leases. It keeps running while a test freezes the time, as the cluster's clocks do."""

import sys
import time
from functools import partial

# freezegun replaces `time.monotonic` in every module that has imported it.
if sys.platform == "win32":
    monotonic = partial(time.monotonic)
else:
    monotonic = partial(time.clock_gettime, time.CLOCK_MONOTONIC)
