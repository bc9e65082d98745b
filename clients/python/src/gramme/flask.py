"""Server-side sessions for Flask: `app.session_interface = GrammeSessionInterface(client)`."""

import secrets
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from traceback import walk_tb
from typing import Any

import flask
from flask import Flask, Request, Response
from flask.sessions import SecureCookieSession, SecureCookieSessionInterface, SessionMixin

from gramme._blocking.client import Gramme
from gramme._errors import GrammeError
from gramme._sessions import Original, Sessions, StrongBucket

__all__ = ["GrammeSession", "GrammeSessionInterface"]


_UNUSED_RENEWAL_SECONDS = 60
"""How often requests that don't use a permanent session renew it."""
_NOT_LOADED: Any = object()
"""The only key of a session until it is loaded. json's encoder asks an empty dict for no items, and writes {}."""


class GrammeSession(SecureCookieSession):
    """Is loaded when it is first used. If that fails, it raises once, and is then empty and never saved."""

    _source: Sessions | None = None
    """None once it is loaded."""
    _stored_id: str | None = None
    _next_id: str | None = None
    _original: Original | None = None
    _failure: GrammeError | None = None
    _was_cleared = False
    _is_renewal_due = False
    _is_accessed = False

    @property
    def accessed(self) -> bool:
        return self._is_accessed

    @accessed.setter
    def accessed(self, value: bool) -> None:
        # Since 3.1.3, Flask sets this whenever it hands the session out. Code in C may then bypass our methods.
        self._is_accessed = value
        if value:
            self._load()

    @property
    def sid(self) -> str | None:
        """The id under which the session is saved. A new session gets one from `regenerate`, or when it is saved."""
        self._load()
        return self._next_id or self._stored_id

    @property
    def new(self) -> bool:  # type: ignore[override]
        self._load()
        return self._original is None

    def regenerate(self) -> None:
        """Moves the attributes to a new id. Call this or `clear` at a login, against session fixation."""
        self._load()
        self._next_id, self.modified = secrets.token_urlsafe(32), True

    def clear(self) -> None:
        self.regenerate()
        super().clear()
        self._was_cleared = True

    def _load(self) -> None:
        if not (source := self._source) or not self._stored_id:
            return
        self._is_accessed, is_error_page = True, _is_error_page()
        try:
            loaded = source.load(self._stored_id)
        except GrammeError as error:
            self._failure = error
            self._end_loading()
            if is_error_page:
                return
            raise
        if self._source:  # Another thread of this request may have been quicker.
            if loaded:
                dict.update(self, loaded[0])
                self._original = loaded[1]
            else:
                self._stored_id = None
            self._end_loading()

    def _end_loading(self) -> None:
        dict.pop(self, _NOT_LOADED, None)
        self._source = None


def _is_error_page() -> bool:
    """Whether Flask itself is handling an exception. One that a view has caught has not reached these methods."""
    return any(frame.f_code.co_name in ("full_dispatch_request", "wsgi_app") for frame, _ in walk_tb(sys.exc_info()[2]))


def _loading(method: Callable[..., Any]) -> Callable[..., Any]:
    def load_and_call(session: GrammeSession, /, *arguments: Any, **named: Any) -> Any:
        session._load()
        return method(session, *arguments, **named)

    return load_and_call


# The methods of a dict don't call each other, so each has to load the session.
for _name in (
    *("__contains__", "__getitem__", "__iter__", "__len__", "__reversed__", "get", "items", "keys", "values"),
    *("__delitem__", "__ior__", "__setitem__", "pop", "popitem", "setdefault", "update"),
    *("__eq__", "__ne__", "__or__", "__reduce_ex__", "__repr__", "__ror__", "copy"),
):
    setattr(GrammeSession, _name, _loading(getattr(SecureCookieSession, _name)))


class GrammeSessionInterface(SecureCookieSessionInterface):
    """Keeps only the session's id in Flask's signed cookie, so that all of Flask's settings for it apply."""

    salt = "gramme-session"

    def __init__(self, client: Gramme, bucket: str = "flask-sessions") -> None:
        self._bucket = StrongBucket(client, bucket)

    def open_session(self, app: Flask, request: Request) -> GrammeSession | None:
        if (cookie := super().open_session(app, request)) is None:
            return None  # Flask then asks for a secret key.
        session = GrammeSession()
        if cookie.get("id"):
            dict.__setitem__(session, _NOT_LOADED, None)
            session._source, session._stored_id = self._sessions(app), cookie["id"]
            period = min(_UNUSED_RENEWAL_SECONDS, app.permanent_session_lifetime.total_seconds() / 10)
            session._is_renewal_due = cookie.permanent and time.time() - cookie.get("at", 0) > period
        return session

    def save_session(self, app: Flask, session: SessionMixin, response: Response) -> None:
        if not isinstance(session, GrammeSession):
            return  # `open_session` has failed.
        if session.modified:
            session._load()
        if session.accessed:
            response.vary.add("Cookie")
        if session._failure:
            if session.modified and response.status_code < 400:
                raise session._failure  # A login or logout must not seem to have worked.
        elif session._source:
            if self._renew_unused(app, session):
                self._set_cookie(app, response, session._stored_id, is_permanent=True)
        elif self.should_set_cookie(app, session) and self._save(self._sessions(app), session):
            self._set_cookie(app, response, session.sid, is_permanent=session.permanent)

    def _set_cookie(self, app: Flask, response: Response, sid: str | None, *, is_permanent: bool) -> None:
        cookie = SecureCookieSession({"id": sid, "_permanent": is_permanent, "at": int(time.time())} if sid else {})
        cookie.modified = True
        super().save_session(app, cookie, response)

    def _renew_unused(self, app: Flask, session: GrammeSession) -> bool:
        if session._stored_id and session._is_renewal_due and app.config["SESSION_REFRESH_EACH_REQUEST"]:
            is_static = (flask.request.endpoint or "").rpartition(".")[2] == "static"
            with suppress(GrammeError):  # The page does not need the session, and the next one tries again.
                return not is_static and self._sessions(app).renew(session._stored_id)
        return False

    def _save(self, sessions: Sessions, session: GrammeSession) -> bool:
        """Returns False if another request has ended the session. The browser may have a newer cookie by then."""
        attributes, original = dict(session), session._original
        if session._stored_id and not session._next_id:
            # A change of a nested value does not set `modified`.
            if original and original.text == sessions.encode(attributes):
                return sessions.renew(session._stored_id)
            saved = sessions.save(session._stored_id, attributes, original)
            if saved == {}:
                # The cookie goes with the last attribute. The session stays stored, for requests in flight.
                session._stored_id = None
            return saved is not None
        # If the cluster fails halfway, a cleared session must be gone, and a regenerated one must still exist.
        if session._stored_id and session._was_cleared:
            sessions.delete(session._stored_id)
            session._stored_id = None
        sid = (session._next_id or secrets.token_urlsafe(32)) if attributes else None
        if sid and not sessions.create(sid, attributes):
            return False
        if session._stored_id and not sessions.delete(session._stored_id):
            return False  # The browser never learns the new id.
        session._stored_id, session._next_id = sid, None
        return True

    def _sessions(self, app: Flask) -> Sessions:
        lifetime = app.permanent_session_lifetime.total_seconds()
        return Sessions(self._bucket, self.serializer.dumps, self.serializer.loads, lambda _: lifetime)
