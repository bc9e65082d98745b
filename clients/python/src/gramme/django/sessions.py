"""Sessions for Django: `SESSION_ENGINE = "gramme.django.sessions"`."""

from django.conf import settings
from django.contrib.sessions.backends.base import VALID_KEY_CHARS, CreateError, SessionBase, UpdateError
from django.utils.crypto import get_random_string

from gramme._sessions import Attributes, Original, Sessions
from gramme.django._settings import client_options, shared_bucket


class SessionStore(SessionBase):
    _original: Original | None = None

    def exists(self, session_key: str | None) -> bool:
        return bool(session_key and self._sessions.load(session_key))

    def load(self) -> Attributes:
        if not (loaded := self._sessions.load(self.session_key) if self.session_key else None):
            self._session_key = None
            return {}
        attributes, self._original = loaded
        return attributes

    def create(self) -> None:
        self._session_key = get_random_string(32, VALID_KEY_CHARS)
        self.save(must_create=True)
        self.modified = True

    def save(self, must_create: bool = False) -> None:
        attributes = self._get_session(no_load=must_create)
        if self.session_key is None:
            self.create()
        elif must_create:
            if not self._sessions.create(self.session_key, attributes):
                raise CreateError
        elif self._sessions.save(self.session_key, attributes, self._original) is None:
            raise UpdateError
        self._original = Original(self.encode(attributes))

    def clear(self) -> None:
        super().clear()
        self._original = None

    def delete(self, session_key: str | None = None) -> None:
        if key := self.session_key if session_key is None else session_key:
            self._sessions.delete(key)

    @classmethod
    def clear_expired(cls) -> None:
        """Sessions expire by themselves."""

    @property
    def _sessions(self) -> Sessions:
        bucket = shared_bucket(getattr(settings, "GRAMME_SESSION_BUCKET", "django-sessions"), client_options())
        return Sessions(bucket, self.encode, self.decode, self._lifetime_seconds)

    def _lifetime_seconds(self, attributes: Attributes) -> float:
        return float(self.get_expiry_age(expiry=attributes.get("_session_expiry")))
