"""The API as coroutines. `gramme.asyncio` exports them, and `gramme._blocking` runs them without an event loop."""
