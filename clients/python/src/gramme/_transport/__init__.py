"""Failover. `Attempts` runs one request, `Nodes` says whom to ask, and a `Runtime` does the I/O and the waiting."""
