package dev.gramme.storage.hint;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.PowerFailureDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HintRewriteTest {
    private static final int KEYS = 200;

    @TempDir
    private Path directory;

    private final Random random = new Random(1);
    private final Map<Integer, VersionSet> model = new HashMap<>();
    private PowerFailureDisk disk;
    private NodeStorage storage;

    @BeforeEach
    void open() {
        disk = new PowerFailureDisk(random.nextLong());
        storage = NodeStorage.open(Fixture.segments(Fixture.settings(directory), 16 << 20, 0), disk);
        Fixture.compactHintsManually(storage);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void set(int number, int bytes) {
        VersionSet hint = Fixture.state(new Dot(1, 1), Fixture.randomBytes(random, bytes));
        Fixture.persist(storage, new Mutation.SetHint(partition(number), key(number), OTHER, hint));
        model.put(number, hint);
    }

    private void drop(int number) {
        Fixture.persist(storage, new Mutation.DropHint(partition(number), key(number), OTHER));
        model.remove(number);
    }

    private void change(int count) {
        for (int i = 0; i < count; i++) {
            int number = random.nextInt(KEYS);
            if (i % 4 == 0) {
                drop(number);
            } else {
                set(number, i % 4 == 1 ? 100 : 50_000);
            }
        }
        checkpoint();
    }

    private void checkpoint() {
        Fixture.persistNow(storage, new Mutation.Barrier(0));
        assertThat(storage.checkpoint()).isTrue();
    }

    private void check() {
        for (int number = 0; number < KEYS; number++) {
            assertThat(storage.hints().read(partition(number), key(number), OTHER))
                    .isEqualTo(model.get(number));
        }
        assertThat(storage.hints().counts()).containsEntry(OTHER, (long) model.size());
        assertThat(storage.status().damage()).isEmpty();
    }

    private static void runUntilItWaits(Thread thread) {
        thread.start();
        while (thread.getState() == Thread.State.RUNNABLE) {
            Thread.yield();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_rewrite_ends_with_the_changes_of_the_checkpoints_between_its_parts(boolean isCheckpointed)
            throws IOException {
        change(300);
        IntStream.range(0, KEYS / 2).forEach(number -> set(number, 50_000));
        checkpoint();
        AtomicInteger parts = new AtomicInteger();

        boolean isReplaced = Fixture.hintFile(storage).compact(bytes -> {
            parts.incrementAndGet();
            change(20);
            return true;
        });

        assertThat(isReplaced).isTrue();
        assertThat(parts).hasValueGreaterThan(1);
        check();
        if (isCheckpointed) {
            change(20);
        }
        disk.left.set(0);
        storage.crash();
        disk.failPower(directory);
        open();
        check();
    }

    @RepeatedTest(3)
    void a_checkpoint_waits_for_one_part_of_a_rewrite_that_never_pauses() throws Exception {
        for (int number = 0; number < 8; number++) {
            set(number, 1_100_000);
        }
        checkpoint();
        HintFile file = Fixture.hintFile(storage);
        Thread writer = new Thread(() -> file.write(List.of()));
        StringBuffer order = new StringBuffer();
        disk.fsyncing = name -> {
            if (name.contains("hints.mv")) {
                order.append(Thread.currentThread() == writer ? 'w' : 'c');
            }
            if (name.endsWith(".new") && writer.getState() == Thread.State.NEW) {
                runUntilItWaits(writer);
            }
            return null;
        };

        assertThat(file.compact(bytes -> true)).isTrue();
        writer.join();

        assertThat(order).startsWith("cw");
    }

    @Test
    void a_write_in_progress_does_not_look_like_garbage() throws Exception {
        FutureTask<Boolean> isDue =
                new FutureTask<>(() -> Fixture.hintFile(storage).isWorthCompacting(2));
        disk.fsyncing = name -> {
            if (name.equals("hints.mv")) {
                runUntilItWaits(new Thread(isDue));
            }
            return null;
        };

        set(0, 200_000);
        checkpoint();

        assertThat(isDue.get()).isFalse();
    }

    @Test
    void a_failure_of_the_rewrite_does_not_fail_the_checkpoint() {
        change(300);

        assertThatThrownBy(() -> Fixture.hintFile(storage).compact(bytes -> {
                    disk.fsyncing = name -> name.endsWith(".new") ? new IOException("Input/output error") : null;
                    change(40);
                    return true;
                }))
                .hasStackTraceContaining("Input/output error");

        check();
        assertThat(directory.resolve("hints.mv.new")).doesNotExist();
    }

    @Test
    void a_rewrite_has_each_large_hint_once() throws IOException {
        for (int number = 0; number < 4; number++) {
            set(number, 1_100_000);
        }
        checkpoint();

        assertThat(Fixture.hintFile(storage).compact(bytes -> true)).isTrue();

        assertThat(Files.size(directory.resolve("hints.mv"))).isLessThan(4_600_000);
    }

    @Test
    void hints_that_come_and_go_do_not_make_the_others_seem_smaller() {
        for (int number = 0; number < 50; number++) {
            set(number, 10_000);
        }
        checkpoint();
        for (int number = 50; number < KEYS; number++) {
            set(number, 10_000);
            drop(number);
        }

        assertThat(storage.hints().bytes(OTHER)).isBetween(450_000L, 600_000L);
    }

    @Test
    void a_rewrite_outruns_large_checkpoints_and_has_its_room_reserved() throws IOException {
        for (int number = 0; number < KEYS; number++) {
            set(number, 50_000);
        }
        checkpoint();
        AtomicInteger checkpoints = new AtomicInteger();

        boolean isReplaced = Fixture.hintFile(storage).compact(bytes -> {
            if (checkpoints.incrementAndGet() == 1) {
                assertThat(Fixture.reservedForRewrites(storage)).isBetween(8_000_000L, 10_000_000L);
            }
            change(60);
            return true;
        });

        assertThat(isReplaced).isTrue();
        assertThat(checkpoints).hasValueBetween(1, 2);
        assertThat(Fixture.reservedForRewrites(storage)).isZero();
        check();
    }
}
