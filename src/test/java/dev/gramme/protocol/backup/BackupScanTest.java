package dev.gramme.protocol.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.Message;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the real storage engine with each filter, while keys and records lie in both the memtable and the file. */
@Tag("slow")
class BackupScanTest {
    private final Random random = new Random(1);
    private final SortedMap<Key, VersionSet> expected = new TreeMap<>();

    @Test
    void the_pages_of_each_filter_have_its_keys_once_and_in_order(@TempDir Path directory) {
        try (NodeStorage storage = NodeStorage.open(Fixture.settings(directory))) {
            for (int i = 1; i <= 600; i++) {
                write(storage, i);
                if (i % 200 == 0) {
                    assertThat(storage.checkpoint()).isTrue();
                }
                if (i % 50 == 0) {
                    List<Long> tokens = expected.keySet().stream()
                            .filter(key -> random.nextInt(4) == 0)
                            .map(key -> key.token().high())
                            .toList();
                    check(storage, BackupSection.STATES, new KeyFilter.Tokens(tokens));
                    check(storage, BackupSection.STATES, KeyFilter.Kind.PLAIN);
                    check(storage, BackupSection.STATES, KeyFilter.Kind.RECORDS);
                    check(storage, BackupSection.DIGESTS, KeyFilter.Kind.ALL);
                }
            }
        }
    }

    /** Short names of extreme bytes, which are often prefixes of each other. */
    private Bytes name(int leastBytes) {
        byte[] bytes = new byte[random.nextInt(leastBytes, 4)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextInt(-1, 2);
        }
        return Bytes.of(bytes);
    }

    private void write(NodeStorage storage, int counter) {
        Key key;
        do {
            key = Key.of(
                    List.of("b", "b-", "bb").get(random.nextInt(3)),
                    new FullName(name(1), name(0)),
                    Fixture.PARTITIONS);
        } while (key.token().partition(Fixture.PARTITIONS) != 0);
        Content content = random.nextInt(5) == 0
                ? Content.delete()
                : Content.value(Bytes.utf8("x".repeat(random.nextInt(20) == 0 ? 20_000 : 9)), "text/plain");
        VersionSet state =
                VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(1, counter), counter, content));
        Fixture.persist(storage, new Mutation.SetState(0, key, state));
        expected.put(key, state);
    }

    private void check(NodeStorage storage, BackupSection section, KeyFilter only) {
        List<Message.KeyState> found = new ArrayList<>();
        BackupPage page;
        do {
            BackupRequest request = new BackupRequest(
                    0,
                    section,
                    List.of(),
                    only,
                    found.isEmpty() ? null : found.getLast().key());
            page = BackupScan.page(storage.store(), request, Fixture.PARTITIONS, random.nextInt(1, 3_000));
            assertThat(page.complete() || !page.keyStates().isEmpty()).isTrue();
            found.addAll(page.keyStates());
        } while (!page.complete());
        assertThat(found.stream().map(Message.KeyState::key).filter(only::accepts))
                .isEqualTo(expected.keySet().stream()
                        .filter(only::accepts)
                        .sorted(only.order())
                        .toList());
        assertThat(found).allMatch(each -> each.digest() == StateDigest.of(expected.get(each.key())));
    }
}
