package dev.gramme.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.AsyncBucket;
import dev.gramme.client.AsyncFeed;
import dev.gramme.client.AsyncGramme;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReactiveApiTest {
    @Test
    void every_asynchronous_call_has_a_reactive_one() {
        assertThat(signatures(ReactiveGramme.class)).containsAll(signatures(AsyncGramme.class));
        assertThat(signatures(ReactiveBucket.class)).containsAll(signatures(AsyncBucket.class));
        assertThat(signatures(ReactiveFeed.class)).containsAll(signatures(AsyncFeed.class));
    }

    private static List<String> signatures(Class<?> type) {
        return Stream.of(type.getMethods())
                .map(method -> method.getName() + List.of(method.getParameterTypes()))
                .toList();
    }
}
