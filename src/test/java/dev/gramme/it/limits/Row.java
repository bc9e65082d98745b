package dev.gramme.it.limits;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * One way to use an operation at its limits.
 *
 * @param operation the id in the OpenAPI document, or the name in DynamoDB's API
 * @param requests by the number of the client. It stores the data that they need first
 * @param status of a request that was carried out, or of the rejection of one that is beyond the limits
 * @param text is in the beginning of such an answer
 */
record Row(String operation, String variant, IntFunction<Request> requests, int status, String text) {
    static final int CLIENTS = 50;

    static Row of(String operation, String variant, int status, IntFunction<Request> requests) {
        return new Row(operation, variant, requests, status, "");
    }

    /** All clients share one request, because 50 copies of its body would be too large. */
    static IntFunction<Request> same(Supplier<Request> request) {
        AtomicReference<Request> shared = new AtomicReference<>();
        return client -> client == 0
                ? shared.updateAndGet(none -> request.get())
                : client == CLIENTS - 1 ? shared.getAndSet(null) : shared.get();
    }

    Row showing(String expected) {
        return new Row(operation, variant, requests, status, expected);
    }

    String name() {
        return operation + ": " + variant;
    }

    boolean isSuccess(Answer answer) {
        return answer.status() == status && answer.text().contains(text);
    }
}
