package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Cursor} for a listing or an index query. It requests the first page, and then follows the {@code next}
 * link of each response. Given several first pages, it reads one listing after the other.
 */
final class Listing<E> implements Cursor<E> {
    private final Requests requests;
    private final Task<List<String>> firstPaths;
    private final Function<JsonNode, Optional<E>> decoder;
    /** The next page of each listing that has not ended; null before the first page. */
    private @Nullable List<String> nextPaths;

    Listing(Requests requests, Task<List<String>> firstPaths, Function<JsonNode, Optional<E>> decoder) {
        this.requests = requests;
        this.firstPaths = firstPaths;
        this.decoder = decoder;
    }

    @Override
    public boolean hasMore() {
        return nextPaths == null || !nextPaths.isEmpty();
    }

    @Override
    public Task<Iterator<E>> next() {
        return new Task<>(firstPaths.name(), firstPaths.bucket(), this::read);
    }

    CompletableFuture<Iterator<E>> read(Call call) {
        CompletableFuture<List<String>> open =
                nextPaths == null ? firstPaths.work().apply(call) : completedFuture(nextPaths);
        return open.thenCompose(paths -> requests.read(call, paths.get(0)).thenApply(answer -> {
            JsonNode page = answer.json();
            Spliterator<JsonNode> entries = page.required("keys").spliterator();
            nextPaths = Stream.concat(
                            Stream.of(page.path("next").asText("")),
                            paths.stream().skip(1))
                    .filter(path -> !path.isEmpty())
                    .toList();
            return StreamSupport.stream(entries, false)
                    .map(decoder)
                    .flatMap(Optional::stream)
                    .iterator();
        }));
    }
}
