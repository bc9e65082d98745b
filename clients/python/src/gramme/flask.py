"""Server-side sessions for Flask: `app.session_interface = GrammeSessionInterface(client)`."""

import secrets

from flask import Flask, Request, Response
from flask.sessions import SecureCookieSession, SecureCookieSessionInterface, SessionMixin

from gramme._blocking.client import Gramme
from gramme._sessions import Sessions, StrongBucket

__all__ = ["GrammeSession", "GrammeSessionInterface"]


class GrammeSession(SecureCookieSession):
    new = True
    sid: str | None = None
    _original: str | None = None
    _wants_new_id = False
    _was_cleared = False

    def regenerate(self) -> None:
        """Moves the attributes to a new id. Call this or `clear` at a login, against session fixation."""
        self._wants_new_id = self.modified = True

    def clear(self) -> None:
        super().clear()
        self._wants_new_id = self._was_cleared = True


class GrammeSessionInterface(SecureCookieSessionInterface):
    """Keeps only the session's id in Flask's signed cookie, so that all of Flask's settings for it apply."""

    salt = "gramme-session"

    def __init__(self, client: Gramme, bucket: str = "flask-sessions") -> None:
        self._bucket = StrongBucket(client, bucket)

    def open_session(self, app: Flask, request: Request) -> GrammeSession | None:
        if (cookie := super().open_session(app, request)) is None:
            return None  # Flask then asks for a secret key.
        if "id" not in cookie or not (loaded := self._sessions(app).load(cookie["id"])):
            return GrammeSession()
        session = GrammeSession(loaded[0])
        session.new, session.sid, session._original = False, cookie["id"], loaded[1]
        return session

    def save_session(self, app: Flask, session: SessionMixin, response: Response) -> None:
        if not isinstance(session, GrammeSession):
            return  # `open_session` has failed.
        if session.accessed:
            response.vary.add("Cookie")
        if self.should_set_cookie(app, session) and self._save(self._sessions(app), session):
            cookie = SecureCookieSession({"id": session.sid, "_permanent": session.permanent} if session.sid else {})
            cookie.modified = True
            super().save_session(app, cookie, response)

    def _save(self, sessions: Sessions, session: GrammeSession) -> bool:
        """Returns False if another request has ended the session. The browser may have a newer cookie by then."""
        if session.sid and not session._wants_new_id:
            return sessions.save(session.sid, dict(session), session._original)
        # If the cluster fails halfway, a cleared session must be gone, and a regenerated one must still exist.
        if session.sid and session._was_cleared:
            sessions.delete(session.sid)
            session.sid = None
        sid = secrets.token_urlsafe(32) if session else None
        if sid and not sessions.create(sid, dict(session)):
            return False
        if session.sid and not sessions.delete(session.sid):
            return False  # Nobody learns the new id.
        session.sid = sid
        return True

    def _sessions(self, app: Flask) -> Sessions:
        lifetime = app.permanent_session_lifetime.total_seconds()
        return Sessions(self._bucket, self.serializer.dumps, self.serializer.loads, lambda _: lifetime)
