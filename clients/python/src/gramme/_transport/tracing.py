"""Spans for applications that have set up OpenTelemetry. Others never import it."""

import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from gramme._errors import ConditionFailedError
from gramme._transport.messages import Request

_RESOURCE = re.compile(r"/v1/(\w+)(?:/([\w.-]+))?")


def is_tracing() -> bool:
    # The public `get_tracer_provider` searches the environment at each call while there is none.
    trace = sys.modules.get("opentelemetry.trace")
    return trace is not None and getattr(trace, "_TRACER_PROVIDER", True) is not None


@contextmanager
def traced(request: Request, headers: dict[str, str]) -> Iterator[None]:
    """Covers all attempts, and adds `traceparent`. It records neither keys nor error messages, which contain keys."""
    from opentelemetry import trace
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

    resource, name = found.groups() if (found := _RESOURCE.match(request.path)) else ("", None)
    bucket = name if resource in ("kv", "buckets") else None
    operation = request.kind or ("batch" if resource == "batch" else f"{request.method} {resource}")
    attributes = {"db.system.name": "gramme", "db.operation.name": operation}
    span = trace.get_tracer("gramme").start_span(
        f"{operation} {bucket}" if bucket else operation,
        kind=trace.SpanKind.CLIENT,
        attributes=attributes | ({"db.collection.name": bucket} if bucket else {}),
    )
    try:
        TraceContextTextMapPropagator().inject(headers, trace.set_span_in_context(span))
        yield
    except Exception as error:
        if not isinstance(error, ConditionFailedError):
            span.set_attribute("error.type", type(error).__name__)
            span.set_status(trace.StatusCode.ERROR)
        raise
    finally:
        span.end()
