import pytest

from gramme._transport.http1 import Parser, encode
from gramme._transport.messages import Request

OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: Chunked\r\n\r\n"
SIZED = OK + b"Content-Length:3\r\n\r\ntea"


@pytest.mark.parametrize(
    "data", [SIZED, b"HTTP/1.1 100\r\n\r\n" + SIZED, CHUNKED + b"2;a=b\r\nte\r\n1\r\na\r\n0\r\nSum: 1\r\n\r\n"]
)
def test_a_response_may_be_split_anywhere_but_cut_nowhere(data: bytes) -> None:
    for end in range(1, len(data)):
        split, cut = Parser(), Parser()
        assert (split.feed(data[:end]), cut.feed(data[:end])) == (None, None)
        response = split.feed(data[end:])
        assert response
        assert (response.status, response.body, response.keeps_connection) == (200, b"tea", True)
        with pytest.raises(ConnectionError):
            cut.feed(b"")


@pytest.mark.parametrize(
    "data", [SIZED + b"more", SIZED.replace(b"1.1", b"1.0"), b"HTTP/1.1 204 \r\nConnection: Close\r\n\r\n"]
)
def test_a_connection_in_doubt_is_not_reused(data: bytes) -> None:
    response = Parser().feed(data)
    assert response
    assert not response.keeps_connection


@pytest.mark.parametrize(
    "data",
    [
        b"220 mail\r\n\r\n",
        SIZED.replace(b"3", b"-1"),
        SIZED.replace(OK, OK + b"Content-Length: 2\r\n"),
        CHUNKED + b"1\r\ntea\r\n",
        pytest.param(OK + bytes(2 << 20), id="endless"),
    ],
)
def test_a_malformed_response_is_refused(data: bytes) -> None:
    with pytest.raises(ConnectionError, match="not HTTP"):
        Parser().feed(data)


def test_a_header_has_one_line() -> None:
    with pytest.raises(ValueError, match="line break"):
        encode(Request("PUT", "/", {"content-type": "text/plain\n"}), "127.0.0.1", "")
