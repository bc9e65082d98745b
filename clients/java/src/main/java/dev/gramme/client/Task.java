package dev.gramme.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The work behind a method of the API, not yet started. {@link Calls} runs it for a blocking or an asynchronous caller.
 *
 * @param name of the method; empty if the {@link CallListener} is not told
 */
record Task<R>(String name, String bucket, Function<Call, CompletableFuture<R>> work) {
    <S> Task<S> map(Function<R, S> function) {
        return new Task<>(name, bucket, call -> work.apply(call).thenApply(function));
    }
}
