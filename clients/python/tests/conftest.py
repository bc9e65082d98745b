from collections.abc import Iterator

import pytest
from support import URLS, FakeNode, new_bucket, unique

from gramme import Gramme


@pytest.fixture
def client() -> Iterator[Gramme]:
    with Gramme(URLS) as client:
        yield client


@pytest.fixture(scope="session")
def strong() -> str:
    return new_bucket(consistency="strong", records=True)


@pytest.fixture
def key() -> str:
    return unique()


@pytest.fixture
def node() -> Iterator[FakeNode]:
    with FakeNode() as node:
        yield node


@pytest.fixture
def other() -> Iterator[FakeNode]:
    with FakeNode() as node:
        yield node
