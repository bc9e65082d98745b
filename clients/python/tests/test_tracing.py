import pytest
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from support import FakeNode, answering

from gramme import Gramme, RequestFailedError


def test_a_call_has_a_span_without_its_key(node: FakeNode, key: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("OTEL_SDK_DISABLED", raising=False)
    provider, exporter, node.handler = TracerProvider(), InMemorySpanExporter(), answering(403)
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    monkeypatch.setattr("opentelemetry.trace._TRACER_PROVIDER", provider)
    with provider.get_tracer("shop").start_as_current_span("page") as page, pytest.raises(RequestFailedError):
        Gramme(node.url).bucket("values").get(key)
    [span] = [span for span in exporter.get_finished_spans() if span.parent == page.get_span_context()]
    assert (span.name, span.status.is_ok) == ("get values", False)
    assert f"{span.context.trace_id:032x}-{span.context.span_id:016x}" in node.requests[0].headers["traceparent"]
    assert key not in span.to_json()
