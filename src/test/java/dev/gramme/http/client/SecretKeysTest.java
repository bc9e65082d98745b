package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SecretKeysTest {
    private static final String ID = "open-sesame";

    @Test
    void the_key_of_a_large_or_invalid_value_reaches_neither_a_url_nor_an_exception() throws IOException {
        try (FakeNode node = new FakeNode().answering(Reply.of(204, ""));
                Gramme client = Gramme.connect(node.url())) {
            node.batches = asked -> Reply.json("[{\"status\":204}]");
            Bucket<String> sessions = client.bucket("sessions", String.class).withSecretKeys();

            sessions.put(ID, "a".repeat(900_000));
            sessions.patch(ID, Change.set("/cart", "a".repeat(900_000)));

            assertThat(node.uris()).noneMatch(uri -> uri.contains(ID));
            assertThatThrownBy(() -> sessions.put(ID, "\uD800"))
                    .hasMessageContaining("lone surrogate")
                    .hasMessageNotContaining(ID);
        }
    }
}
