package dev.gramme.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NewKeysTest {
    private static final String EMPTY = "{\"bucket\":\"b\",\"keys\":[]}";
    private static final String OTHER = "{\"bucket\":\"b\",\"keys\":[{\"key\":\"k\"}]}";

    private static NewKeys in(String policy, String firstPage, String secondPage) throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.answering(asked -> Reply.json(
                    asked.uri().startsWith("/v1/buckets/")
                            ? "{\"bucket\":\"b\",\"conflictPolicy\":\"" + policy + "\"}"
                            : asked.uri().contains("cursor") ? secondPage : firstPage));
            return NewKeys.in("b", new ConnectionFlags().newClient().to(node.url()));
        }
    }

    private static boolean add(NewKeys keys, String key) {
        return keys.add(key.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void in_an_empty_bucket_each_key_is_new_once() throws IOException {
        NewKeys keys = in("siblings", EMPTY.replace("}", ",\"next\":\"/v1/kv/b?cursor=x\"}"), EMPTY);
        int taken = 0;
        for (int i = 0; i < 100_000; i++) {
            taken += add(keys, "key-" + i) ? 0 : 1;
        }
        assertThat(taken).as("new keys taken for known ones").isLessThan(10);
        for (int i = 0; i < 100_000; i++) {
            assertThat(add(keys, "key-" + i)).isFalse();
        }
    }

    @Test
    void in_any_other_bucket_no_key_counts_as_new() throws IOException {
        assertThat(add(in("siblings", OTHER, OTHER), "a")).isFalse();
        assertThat(add(in("siblings", EMPTY.replace("}", ",\"next\":\"/v1/kv/b?cursor=x\"}"), OTHER), "a"))
                .isFalse();
        assertThat(add(in("last-write-wins", EMPTY, EMPTY), "a")).isFalse();
        assertThat(add(in("siblings", "no JSON", EMPTY), "a")).isFalse();
    }
}
