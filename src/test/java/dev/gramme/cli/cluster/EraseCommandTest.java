package dev.gramme.cli.cluster;

import static dev.gramme.runtime.erasure.ErasureStatuses.QUARANTINE;
import static dev.gramme.runtime.erasure.ErasureStatuses.TOMBSTONES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.api.Json;
import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.ClusterVersionStatus;
import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.Terminal;
import dev.gramme.protocol.erasure.Hold;
import dev.gramme.runtime.erasure.ErasureStatuses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code gramme erase} against a fake node, and what {@code gramme status} says about erasure. */
class EraseCommandTest {
    private static final String ERASED = "everything deleted before 2027-03-01T09:12:40Z is erased\n";
    private static final String WAITS = "  held back: deleted or expired keys wait for their purge since"
            + " 2027-03-01T09:12:40Z, the oldest in customers; erase again after 2027-03-02T09:12:41Z\n";
    private static final String NEEDS_OPERATOR =
            "  held back: n2 has files in quarantine/. Restore what you need from those files, and delete them.\n";

    /** The node repeats the last answer. */
    private static Terminal.Run erase(ErasureStatus... answers) throws IOException {
        AtomicInteger next = new AtomicInteger();
        try (FakeNode node = new FakeNode()) {
            node.answering(asked -> FakeNode.Reply.json(new String(
                    Json.write(answers[Math.min(next.getAndIncrement(), answers.length - 1)]),
                    StandardCharsets.UTF_8)));
            return Terminal.run("erase", "--url", node.url());
        }
    }

    private static String status(ErasureStatus erasure) {
        return StatusText.of(new ClusterStatus(
                "c",
                null,
                new ClusterVersionStatus("1.0", false, false, false, "cluster version 1.0"),
                "n1",
                "",
                new RingHead(1, "", 1, 8, List.of("n1"), null),
                null,
                List.of(),
                List.of(),
                0,
                new PurgeSums(0, 0, null, List.of()),
                0,
                List.of(),
                List.of(),
                List.of(),
                null,
                erasure));
    }

    @Test
    void erase_succeeds_if_what_is_left_only_needs_time() throws IOException {
        Terminal.Run run = erase(ErasureStatuses.after(0, TOMBSTONES));

        assertEquals(ExitStatus.OK, run.status());
        assertEquals(ERASED + WAITS, run.out());
    }

    @Test
    void erase_fails_after_its_round_if_something_needs_an_operator() throws IOException {
        Terminal.Run run = erase(ErasureStatuses.after(0, QUARANTINE, TOMBSTONES));

        assertEquals(ExitStatus.PROBLEM_FOUND, run.status());
        assertEquals(ERASED + NEEDS_OPERATOR + WAITS, run.out());
    }

    @Test
    @Tag("slow")
    void erase_gives_up_on_a_round_that_stays_stalled() throws IOException {
        Terminal.Run run = erase(ErasureStatuses.requested(new Hold(Hold.Cause.NO_ROOM_TO_REWRITE, "n3", 0, 0)));

        assertEquals(ExitStatus.PROBLEM_FOUND, run.status());
        assertEquals(
                ERASED + "  held back: n3 has no room to rewrite a file. Give its disk room for a copy of its largest"
                        + " partition file.\nthe round runs as soon as it can\n",
                run.out());
    }

    @Test
    void erase_asks_again_if_the_clocks_were_set_back_and_accepts_the_round_of_that_request() throws IOException {
        ErasureStatus setBack = ErasureStatuses.after(0);

        Terminal.Run run = erase(ErasureStatuses.requested(), setBack, setBack, ErasureStatuses.caughtUp(QUARANTINE));

        assertEquals(ExitStatus.OK, run.status());
    }

    @Test
    void status_shows_the_holds_that_need_an_operator_and_near_the_deadline_all() {
        assertThat(status(ErasureStatuses.after(1, QUARANTINE, TOMBSTONES)))
                .contains(ERASED + NEEDS_OPERATOR)
                .doesNotContain(WAITS);
        assertThat(status(ErasureStatuses.after(6.5, QUARANTINE, TOMBSTONES)))
                .contains(ERASED + NEEDS_OPERATOR + WAITS);
    }
}
