package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Cursor} for a listing or an index query. It requests the first page, and then follows the {@code next}
 * link of each response.
 */
final class Listing<E> implements Cursor<E> {
    private final Requests requests;
    private final Task<String> firstPath;
    private final Function<JsonNode, Optional<E>> decoder;
    /** Null before the first page, and empty after the last one. */
    private @Nullable String nextPath;

    Listing(Requests requests, Task<String> firstPath, Function<JsonNode, Optional<E>> decoder) {
        this.requests = requests;
        this.firstPath = firstPath;
        this.decoder = decoder;
    }

    @Override
    public boolean hasMore() {
        return nextPath == null || !nextPath.isEmpty();
    }

    @Override
    public Task<Iterator<E>> next() {
        return new Task<>(firstPath.name(), firstPath.bucket(), this::read);
    }

    CompletableFuture<Iterator<E>> read(Call call) {
        CompletableFuture<String> path = nextPath == null ? firstPath.work().apply(call) : completedFuture(nextPath);
        return path.thenCompose(link -> requests.read(call, link)).thenApply(answer -> {
            JsonNode page = answer.json();
            Spliterator<JsonNode> entries = page.required("keys").spliterator();
            nextPath = page.path("next").asText("");
            return StreamSupport.stream(entries, false)
                    .map(decoder)
                    .flatMap(Optional::stream)
                    .iterator();
        });
    }
}
