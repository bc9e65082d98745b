"""A site with Django's own login, for `gunicorn --preload`. It uses the cluster before the workers are forked."""

import os
import time

from django.conf import settings
from django.contrib import auth
from django.core.cache import cache
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.db import connections
from django.http import HttpRequest, HttpResponse
from django.urls import path

settings.configure(
    SECRET_KEY="a test",
    ALLOWED_HOSTS=["127.0.0.1"],
    DEBUG_PROPAGATE_EXCEPTIONS=True,
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "users.sqlite3"}},
    GRAMME={"urls": os.environ["GRAMME_URL"], "key": os.getenv("GRAMME_KEY"), "ca": os.getenv("GRAMME_CA")},
    SESSION_ENGINE="gramme.django.sessions",
    CACHES={"default": {"BACKEND": "gramme.django.cache.GrammeCache", "OPTIONS": {"timeout": 10}}},
)
application = get_wsgi_application()
call_command("migrate", verbosity=0)
connections.close_all()
while cache.get("visits") is None:  # The cache is skipped while nodes that have just started are slow.
    cache.add("visits", 0, None)
    time.sleep(0.1)


class Request(HttpRequest):
    session: dict[str, int]


def log_in(request: Request, name: str) -> HttpResponse:
    auth.login(request, auth.get_user_model().objects.create_user(name))
    return HttpResponse(status=204)


def visit(request: Request) -> HttpResponse:
    if not (user := auth.get_user(request)).is_authenticated:
        return HttpResponse(status=401)
    request.session["visits"] = request.session.get("visits", 0) + 1
    return HttpResponse(f"{user} {request.session['visits']} {cache.incr('visits')}")


def log_out(request: Request) -> HttpResponse:
    auth.logout(request)
    return HttpResponse(status=204)


urlpatterns = [path("login/<name>", log_in), path("visit", visit), path("logout", log_out)]
