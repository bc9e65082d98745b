package dev.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code gramme scrub} against a fake node. */
@Tag("slow")
class ScrubCommandTest {
    private static final String FOUND = "{\"file\":\"/d/0003.mv\",\"offset\":46718,\"what\":\"a page fails its"
            + " checksum\",\"at\":\"2026-11-21T10:00:00Z\"}";

    private FakeNode node;

    @BeforeEach
    void a_node() throws IOException {
        node = new FakeNode();
    }

    @AfterEach
    void stopped() {
        node.close();
    }

    private static String report(int left, int findings) {
        return report(left, findings, "never");
    }

    private static String report(int left, int findings, String complete) {
        return "{\"node\":\"n1\",\"left\":" + left + ",\"of\":5,\"records\":30,\"bytes\":4096,\"findings\":" + findings
                + ",\"complete\":\"" + complete + "\",\"found\":[" + (findings > 0 ? FOUND : "") + "]}";
    }

    private void answering(String... bodies) {
        Iterator<String> next = List.of(bodies).iterator();
        String[] last = {""};
        node.answering(asked -> {
            last[0] = next.hasNext() ? next.next() : last[0];
            return Reply.json(last[0]);
        });
    }

    private Run scrub(String... words) {
        String[] all = new String[words.length + 3];
        all[0] = "scrub";
        System.arraycopy(words, 0, all, 1, words.length);
        all[words.length + 1] = "--url";
        all[words.length + 2] = node.url();
        return Terminal.runWithInput("", all);
    }

    @Test
    void by_default_it_shows_each_finding_with_file_and_offset() {
        answering(report(0, 1));
        Run run = scrub();
        assertThat(run.status()).isZero();
        assertThat(run.out())
                .contains("n1: 30 records, 4.0 KiB read", "1 findings")
                .containsPattern("2026-11-21T10:00:00Z +/d/0003.mv +46718 +a page fails its checksum");
        assertThat(node.uris()).containsOnly("GET /v1/cluster/scrub");
    }

    @Test
    void now_starts_a_scrub_and_watch_waits_until_it_is_complete() {
        answering(report(0, 1), report(5, 1), report(2, 1), report(0, 1, "2026-11-21T10:00:00Z"));
        Run run = scrub("--now", "--watch");
        assertThat(run.status()).isZero();
        assertThat(node.uris()).contains("POST /v1/cluster/scrub");
        assertThat(run.err()).contains("done");
    }

    @Test
    void a_scrub_that_somebody_cancels_is_not_reported_as_done() {
        answering(report(0, 0), report(5, 0), report(2, 0), report(0, 0));
        Run run = scrub("--now", "--watch");
        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(run.err()).contains("the check ended early").doesNotContain("done");
    }

    @Test
    void to_watch_a_node_that_checks_nothing_ends_at_once() {
        answering(report(0, 0));
        assertThat(scrub("--watch").status()).isZero();
    }

    @Test
    void cancel_ends_a_started_scrub() {
        answering(report(5, 0), report(0, 0));
        assertThat(scrub("--cancel").status()).isZero();
        assertThat(node.uris()).contains("DELETE /v1/cluster/scrub");
    }

    @Test
    void now_and_cancel_exclude_each_other_before_any_node_is_asked() {
        assertThat(scrub("--cancel", "--now").status()).isEqualTo(ExitStatus.USAGE);
        assertThat(node.uris()).isEmpty();
    }

    @Test
    void damage_found_during_the_scrub_shows_in_the_exit_status() {
        answering(report(0, 0), report(5, 0), report(0, 1));
        assertThat(scrub("--now", "--watch").status()).isEqualTo(ExitStatus.NOT_FOUND);
    }
}
