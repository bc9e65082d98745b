"""Checks addresses and credentials. No message shows a secret."""

import os
import re
import ssl
from base64 import b64encode
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from ipaddress import ip_address
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

TextOrPath = str | os.PathLike[str]

_SECRET = re.compile(r"[!-~]{32,}")


@dataclass(frozen=True)
class Url:
    is_secure: bool
    host: str
    port: int
    authority: str
    path: str
    """Without a final slash."""
    login: str = field(repr=False)

    @property
    def base(self) -> str:
        return f"{'https' if self.is_secure else 'http'}://{self.authority}{self.path}"

    @property
    def is_numeric(self) -> bool:
        with suppress(ValueError):
            return bool(ip_address(self.host))
        return False


def parse_urls(given: str | Sequence[str]) -> list[Url]:
    # A comma separates URLs, unless it is part of a password. Django also allows a semicolon.
    texts = re.split(
        r"(?i),(?![^/]*@)|;(?=\s*(?:https?://|$))", given if isinstance(given, str) else ",".join(given or ())
    )
    return [parse_url(text.strip()) for text in texts if text.strip()]


def parse_url(text: str) -> Url:
    with suppress(ValueError):
        url = urlsplit(re.sub(r"(?<=//)[^/?#]*(?=@)", lambda login: quote(login[0], safe=":%"), text))
        is_plain = re.fullmatch(r"(?i)https?://([^/?#]*@)?[^\s?#@]+", text) and text.isprintable()
        if is_plain and (host := (url.hostname or "").encode("idna").decode()):
            default = 443 if url.scheme == "https" else 80
            port = url.port or default
            authority = (f"[{host}]" if ":" in host else host) + ("" if port == default else f":{port}")
            path = quote(url.path.rstrip("/"), safe="/%:;=!$&'()*+")
            login = unquote(f"{url.username}:{url.password or ''}") if url.username or url.password else ""
            return Url(url.scheme == "https", host, port, authority, path, login)
    shown = re.sub(r"(?s)^(\w+://)?.*@", r"\1", text)
    advice = "with an IPv6 address in brackets" if shown == text else "and percent-encode the password"
    raise ValueError(f"invalid URL '{shown}'. Use http://HOST:PORT, {advice}")


def authorization_of(key: TextOrPath | None, token: Callable[[], str] | None, urls: list[Url]) -> Callable[[], str]:
    """Returns a function that gives the `Authorization` header; empty if there is none."""
    if token is not None:
        if key or not callable(token):
            raise TypeError("give either a key, or a function as token")
        return lambda: _bearer(token())
    basic = (f"Basic {b64encode(url.login.encode()).decode()}" for url in urls if url.login)
    header = _bearer(_secret_of(key)) if key else next(basic, "")
    return lambda: header


def _bearer(token: str) -> str:
    if not isinstance(token, str) or not re.fullmatch(r"[!-~]+", token.strip()):
        raise ValueError("the function for the token must return one word in ASCII")
    return f"Bearer {token.strip()}"


def _secret_of(key: TextOrPath) -> str:
    text = os.fspath(key).strip()
    if os.path.exists(text):
        if _SECRET.fullmatch(secret := _read_text(text).strip()):
            return secret
        raise ValueError(f"{text} is not a key file: a secret is one word of at least 32 characters")
    # A secret in Base64 may contain slashes too.
    is_in_directory = text.rfind("/") > 1 and os.path.isdir(os.path.dirname(text))
    if not isinstance(key, str) or is_in_directory or re.search(r"^(\.*|~)/[^+=]*$|\.\w{1,6}$", text):
        raise ValueError(f"there is no key file {text}. Is it mounted?")
    if not _SECRET.fullmatch(text):
        raise ValueError("key is neither a file nor a secret, which has at least 32 characters")
    return text


def _read_text(file: TextOrPath) -> str:
    """Windows writes UTF-16 with a byte-order mark, or puts one before UTF-8."""
    data = Path(file).read_bytes()
    return data.decode("utf-16" if data[:1] in (b"\xfe", b"\xff") else "utf-8-sig", errors="replace")


def tls_of(ca: TextOrPath | None, tls: ssl.SSLContext | None, urls: list[Url]) -> ssl.SSLContext | None:
    if (ca and tls) or not isinstance(tls, ssl.SSLContext | None):
        raise TypeError("give either ca, or an ssl.SSLContext as tls")
    if not any(url.is_secure for url in urls):
        if ca or tls:
            raise ValueError("ca and tls have no effect on URLs with http://. Write https://")
        return None
    if not ca:
        return tls or ssl.create_default_context()
    pem = ca if isinstance(ca, str) and "-----BEGIN" in ca else _read_text(ca)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        context.load_verify_locations(cadata=pem.encode("ascii", errors="ignore").decode())
    except (ssl.SSLError, ValueError) as error:
        raise ValueError("ca must be a certificate in PEM, such as the cluster's ca.crt") from error
    return context
