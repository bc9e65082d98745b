"""Backends for Django: the cache `gramme.django.cache.GrammeCache`, and the engine `gramme.django.sessions`."""
