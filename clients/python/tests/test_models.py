import json
from datetime import datetime, timezone
from decimal import Decimal
from typing import Any

import pytest
from pydantic import AliasChoices, AliasPath, BaseModel, ConfigDict, Field, RootModel, SecretStr

from gramme import Change, Format, Gramme, UnreadableValueError
from gramme._values.formats import format_of


class Maker(BaseModel, frozen=True):
    name: str


class Farm(Maker, frozen=True):
    acres: int


class Tea(BaseModel):
    model_config = ConfigDict(strict=True)

    price: Decimal
    maker: Maker | None = Field(default=None, alias="madeBy")
    picked: datetime | None = None
    sellers: list[Maker] = []
    stock: dict[int, Decimal] = {}


class Login(BaseModel):
    password: SecretStr


class Member(BaseModel):
    user_id: int = Field(serialization_alias="userId")


class Guild(BaseModel):
    members: set[Maker]


class Visit(BaseModel):
    user_id: int = Field(validation_alias="userId")
    price: Decimal = Field(validation_alias=AliasPath("prices", 1, "net"))
    city: str = Field(validation_alias=AliasChoices("town", "place"), serialization_alias="where")


class Mixed(BaseModel):
    maker: Maker = Field(alias="madeBy")
    user_id: int = Field(serialization_alias="userId")


class Club(BaseModel):
    members: dict[int, list[Member]]
    teas: tuple[Tea, Mixed]


ANN = Maker(name="Ann")
BY_HAND = Format[Tea](
    "application/json", lambda tea: tea.model_dump_json(by_alias=True).encode(), Tea.model_validate_json
)


@pytest.mark.parametrize(
    ("kind", "value"),
    [
        (Tea, Tea(price=Decimal("0.12345678901234567890"), madeBy=ANN, stock={1: Decimal("4.50")})),
        (list[Maker | Farm], [ANN, Farm(name="Bob", acres=2)]),
        (RootModel[list[Decimal]], RootModel[list[Decimal]]([Decimal("1.0")])),
        (Guild, Guild(members={ANN})),
        (Member, Member(user_id=7)),
        (Visit, Visit.model_validate({"userId": 7, "prices": [0, {"net": "0.12345678901234567890"}], "place": "Rome"})),
        (Mixed, Mixed(madeBy=ANN, user_id=7)),
        (
            Club,
            Club(
                members={1: [Member(user_id=7)]},
                teas=(Tea(price=Decimal("4.50"), madeBy=ANN), Mixed(madeBy=ANN, user_id=7)),
            ),
        ),
        (RootModel[list[Member]], RootModel[list[Member]]([Member(user_id=7)])),
    ],
)
def test_a_model_comes_back(client: Gramme, key: str, kind: Any, value: object) -> None:
    bucket = client.bucket("values", kind)
    bucket.set(key, value)
    assert repr(bucket.get(key)) == repr(value)


def test_a_model_is_validated_and_loses_nothing(client: Gramme, key: str) -> None:
    with pytest.raises(TypeError, match="password"):
        client.bucket("values", Login).set(key, Login(password=SecretStr("masked in JSON")))
    with pytest.raises(TypeError, match="Farm"):
        client.bucket("values", Tea).set(key, Tea(price=Decimal(1), madeBy=Farm(name="Bob", acres=2)))
    client.bucket("values").set(key, {"name": 5})
    with pytest.raises(UnreadableValueError, match="name"):
        client.bucket("values", Maker).get(key)


def test_nodes_can_change_the_fields_of_a_model(client: Gramme, strong: str, key: str) -> None:
    teas, now = client.bucket(strong, Tea), datetime.now(timezone.utc)
    teas.set(key, Tea(price=Decimal("4.10"), picked=now))
    change = Change(increment={"/price": Decimal("0.20")}, set={"/madeBy": ANN})
    assert teas.patch_and_get(key, change) == Tea(price=Decimal("4.30"), picked=now, madeBy=ANN)


@pytest.mark.parametrize("kind", [Tea, BY_HAND])
def test_update_keeps_the_fields_that_a_model_lacks(client: Gramme, strong: str, key: str, kind: Any) -> None:
    bob, plain = {"name": "Bob", "acres": 2}, client.bucket(strong)
    stored = {"price": 4.5, "origin": "Assam", "madeBy": bob, "sellers": [bob], "stock": {"1": 1, "2": 2}}
    plain.set(key, stored)

    def edit(tea: Any) -> Any:
        tea.maker = ANN
        tea.sellers.append(ANN)
        del tea.stock[1]
        return tea

    client.bucket(strong, kind).update(key, edit)
    changed = {"madeBy": {**bob, "name": "Ann"}, "sellers": [bob, {"name": "Ann"}], "stock": {"2": 2}, "picked": None}
    assert plain.get(key) == stored | changed


def test_a_field_that_a_format_has_renamed_does_not_undo_an_update(client: Gramme, strong: str, key: str) -> None:
    def decode(data: bytes) -> Any:
        return json.loads(data).get("old") or json.loads(data)["new"]

    client.bucket(strong).set(key, {"old": 1})
    bucket = client.bucket(strong, Format[int]("application/json", lambda count: b'{"new":%d}' % count, decode))
    bucket.update(key, lambda _: 2)
    assert bucket.get(key) == 2


def test_only_a_format_may_edit_an_element_with_unknown_fields(caplog: pytest.LogCaptureFixture) -> None:
    stored = b'{"price":1,"origin":"Assam","sellers":[{"name":"Bob","acres":2}]}'
    edited = Tea(price=Decimal(1), sellers=[ANN])
    with pytest.raises(TypeError, match="acres"):
        format_of(Tea).rewrite(stored, edited)
    written = json.loads(BY_HAND.rewrite(stored, edited))
    assert (written["origin"], written["sellers"]) == ("Assam", [{"name": "Ann"}])
    assert "acres" in caplog.text


def test_a_format_may_write_what_json_forbids() -> None:
    lenient = Format[Any]("application/json", lambda n: json.dumps({"n": n}).encode(), lambda b: json.loads(b)["n"])
    assert lenient.rewrite(b'{"n":1,"other":2}', float("inf")) == b'{"n": Infinity}'
