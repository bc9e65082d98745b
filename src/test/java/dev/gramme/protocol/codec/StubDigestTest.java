package dev.gramme.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A stub stands for its value wherever nodes compare states. */
class StubDigestTest {
    private final Content content = new Content(
            false,
            Bytes.utf8("v".repeat(1_000)),
            "text/plain",
            new TreeMap<>(Map.of("a", "b", "c", "d")),
            Bytes.utf8("write"),
            500);
    private final VersionSet whole = Register.alone(new Version(new Dot(1, 1), 1, content));
    private final VersionSet stub = Stub.inPlaceOfExpired(whole, 500);

    @Test
    void a_stub_has_the_digest_of_its_value_also_in_a_backup() {
        byte[] page = new BackupPage(true, List.of(new Message.KeyState(Key.of("b", "k"), 0, stub)), true).encode();

        assertThat(page).hasSizeLessThan(160);
        assertThat(BackupPage.decode(page).keyStates().getFirst().digest()).isEqualTo(StateDigest.of(whole));
    }

    @Test
    void a_clock_that_is_behind_neither_shows_nor_renews_a_stub() {
        assertThat(stub.unexpired(100).siblings()).isEmpty();
        assertThat(stub.renewed(900, 100)).isEqualTo(stub);
    }

    @Test
    void a_stub_contradicts_only_another_value() {
        Content other =
                Content.value(Bytes.utf8("w".repeat(1_000)), "text/plain").withExpiry(500);

        assertThat(stub.contradicts(whole.renewed(900, 100))).isFalse();
        assertThat(stub.contradicts(Register.alone(new Version(new Dot(1, 1), 1, other))))
                .isTrue();
    }

    @Test
    void live_siblings_and_documents_stay_whole() {
        VersionSet state = whole.put(CausalContext.EMPTY, new Version(new Dot(2, 1), 2, content.withExpiry(501)))
                .put(
                        CausalContext.EMPTY,
                        new Version(
                                new Dot(3, 1),
                                3,
                                Content.value(content.value(), Content.DOCUMENT).withExpiry(500)));

        assertThat(Stub.inPlaceOfExpired(state, 500).siblings())
                .map(sibling -> sibling.content().isStub())
                .containsExactly(true, false, false);
    }

    @Test
    void clients_can_not_write_a_stub() {
        assertThat(CommandCodec.isReserved(stub.siblings().getFirst().content().contentType()))
                .isTrue();
    }
}
