import json
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta
from typing import Any, cast

import pytest
from flask import Flask, current_app, flash, get_flashed_messages, request, session
from flask.json.tag import TaggedJSONSerializer
from freezegun import freeze_time
from support import URLS, FakeNode, forward, unavailable
from werkzeug.test import TestResponse as Response

from gramme import Gramme, GrammeError
from gramme.flask import GrammeSession, GrammeSessionInterface


class Browser:
    """Sends each request to a new instance of an application."""

    def __init__(self, urls: str = URLS) -> None:
        self.interface = GrammeSessionInterface(Gramme(urls))
        self.config: dict[str, Any] = {"SECRET_KEY": "a test"}
        self.cookie = ""

    def visit(self, view: Callable[[], object], path: str = "/") -> Response:
        app = Flask(__name__, static_folder=".", static_url_path="/static")
        app.register_error_handler(500, lambda _: (f"Sorry {get_flashed_messages()}", 500))
        app.config.update(self.config)
        app.session_interface = self.interface
        app.add_url_rule("/", "page", lambda: repr(view()))
        with ThreadPoolExecutor() as thread:
            response = thread.submit(
                app.test_client(use_cookies=False).get, path, headers={"Cookie": self.cookie}
            ).result()
        self.cookie = response.headers.get("Set-Cookie", self.cookie).partition(";")[0]
        return response

    def attributes(self) -> str:
        return self.visit(lambda: dict(session)).text


def test_a_session_keeps_the_types_and_cookie_settings_of_flask() -> None:
    browser = Browser()
    browser.config["SESSION_COOKIE_SAMESITE"] = "Strict"
    assert "Set-Cookie" not in browser.visit(lambda: session.get("user")).headers
    browser.visit(lambda: session.update(pair=(1, b"x"), _permanent=True))
    response = browser.visit(lambda: session["pair"])
    assert (response.text, response.headers["Vary"]) == ("(1, b'x')", "Cookie")
    assert all(part in response.headers["Set-Cookie"] for part in ("SameSite=Strict", "Expires=", "HttpOnly"))
    browser.config["SECRET_KEY"] = "another application"
    assert browser.attributes() == "{}"


def test_a_late_request_keeps_the_attributes_of_others_and_undoes_no_logout() -> None:
    browser = Browser()
    browser.visit(lambda: session.update(a=1))
    browser.visit(lambda: (session["a"], browser.visit(lambda: session.update(b=2)), session.__setitem__("c", 3)))
    assert browser.attributes() == "{'a': 1, 'b': 2, 'c': 3}"
    before = browser.cookie
    browser.visit(lambda: (session["a"], browser.visit(lambda: session.clear()), session.__setitem__("d", 4)))
    assert browser.cookie == "session="
    browser.cookie = before
    assert browser.attributes() == "{}"


def test_a_request_that_first_uses_its_session_after_a_logout_gets_a_new_one() -> None:
    browser = Browser()
    browser.visit(lambda: session.update(user="ann"))
    browser.visit(lambda: (browser.visit(lambda: session.clear()), session.__setitem__("d", 4)))
    assert browser.attributes() == "{'d': 4}"


def test_regenerate_ends_the_old_id() -> None:
    browser = Browser()
    browser.visit(lambda: session.update(a=1))
    before = browser.cookie
    browser.visit(lambda: cast(GrammeSession, session).regenerate())
    assert browser.attributes() == "{'a': 1}"
    browser.cookie = before
    assert browser.attributes() == "{}"


def test_a_failed_regenerate_keeps_the_session(node: FakeNode) -> None:
    browser = Browser(node.url)
    browser.visit(lambda: session.update(a=1))
    node.handler = lambda request: unavailable(request) if request.method == "PUT" else forward(request)
    assert browser.visit(lambda: cast(GrammeSession, session).regenerate()).status_code == 500
    assert browser.attributes() == "{'a': 1}"


def test_an_unreadable_session_is_replaced() -> None:
    class NextRelease(TaggedJSONSerializer):
        def loads(self, value: str) -> Any:
            if "outdated" in value:
                raise AttributeError("a class has changed")
            return super().loads(value)

    browser = Browser()
    browser.visit(lambda: session.update(outdated=1))
    browser.interface.serializer = NextRelease()
    browser.visit(lambda: session.update(a=1))
    assert browser.attributes() == "{'a': 1}"


def test_an_outage_prevents_no_start_and_ends_no_session(node: FakeNode) -> None:
    node.handler = unavailable
    browser = Browser(node.url)
    assert browser.attributes() == "{}"
    node.handler = forward
    browser.visit(lambda: session.update(a=1))
    node.handler = unavailable
    assert browser.visit(lambda: session["a"]).status_code == 500
    node.handler = forward
    assert browser.attributes() == "{'a': 1}"


@pytest.mark.parametrize("method", ["regenerate", "clear"])
def test_the_new_id_is_known_at_once(method: str) -> None:
    browser, ours = Browser(), cast(GrammeSession, session)

    def log_in() -> object:
        getattr(session, method)()
        session["user"] = "ann"
        return ours.sid

    first, second = browser.visit(log_in).text, browser.visit(log_in).text
    assert first != second == browser.visit(lambda: ours.sid).text


def test_a_page_sends_only_the_requests_that_it_needs(node: FakeNode) -> None:
    browser = Browser(node.url)

    def methods(view: Callable[[], object], path: str = "/") -> list[str]:
        node.requests.clear()
        assert browser.visit(view, path).status_code == 200
        # A retry has the idempotency key of its write.
        return list({each.headers.get("idempotency-key", id(each)): each.method for each in node.requests}.values())

    with freeze_time(timedelta(hours=-1)):
        browser.visit(lambda: session.update(cart=[], _permanent=True))
    assert methods(str, "/static/support.py") == []
    assert methods(str) == ["PATCH"]
    assert methods(str) == []
    assert methods(lambda: session["cart"]) == ["GET", "PATCH"]
    assert methods(lambda: session["cart"].append("tea")) == ["GET", "PUT"]
    assert "tea" in browser.attributes()


def test_a_view_that_handles_its_own_error_sees_no_empty_session_during_an_outage(node: FakeNode) -> None:
    def greet() -> object:
        try:
            return int("no number")
        except ValueError:
            return session.get("user")

    browser = Browser(node.url)
    browser.visit(lambda: session.update(user="ann"))
    node.handler = unavailable
    assert browser.visit(greet).status_code == 500


def test_an_error_page_is_shown_during_an_outage(node: FakeNode) -> None:
    def log_out_carelessly() -> None:
        with suppress(GrammeError):
            session.get("user")
        session.clear()

    browser = Browser(node.url)
    browser.visit(lambda: session.update(user="ann"))
    node.handler = unavailable
    for view in (lambda: session.get("user")), (lambda: 1 / 0), log_out_carelessly:
        assert browser.visit(view).text == "Sorry []"
    node.handler = forward
    assert browser.attributes() == "{'user': 'ann'}"


def test_a_session_is_complete_for_code_that_bypasses_its_methods() -> None:
    browser = Browser()
    browser.visit(lambda: session.update(user="ann"))

    def as_before_flask_3_1_3() -> object:
        return json.dumps(browser.interface.open_session(current_app, request))

    assert browser.visit(as_before_flask_3_1_3).text == repr('{"user": "ann"}')
    assert browser.visit(lambda: json.dumps(cast(Any, session)._get_current_object())).text == repr('{"user": "ann"}')
    assert browser.attributes() == "{'user': 'ann'}"


def test_the_cookie_goes_with_the_last_attribute_unless_another_request_has_added_one() -> None:
    browser = Browser()
    browser.visit(lambda: flash("welcome"))
    assert browser.visit(get_flashed_messages).text == "['welcome']"
    assert browser.cookie == "session="
    browser.visit(lambda: flash("welcome"))
    browser.visit(lambda: (get_flashed_messages(), browser.visit(lambda: session.update(a=1))))
    assert browser.attributes() == "{'a': 1}"
