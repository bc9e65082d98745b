"""The blocking API. Each method runs its namesake of `gramme._core` in the caller's thread."""
