"""The client for asyncio. Errors, results and `Change` are in `gramme`."""

from gramme._core.bucket import Bucket
from gramme._core.client import Gramme
from gramme._core.feed import Feed
from gramme._core.limiter import RateLimiter
from gramme._core.locks import Lock, Locks
from gramme._core.ranges import Listing
from gramme._core.transaction import Transaction

__all__ = ["Bucket", "Feed", "Gramme", "Listing", "Lock", "Locks", "RateLimiter", "Transaction"]
