"""Converts between Python values and stored bytes. A conversion keeps the value, or refuses it."""
