package dev.gramme.cli.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DropBucketCommandTest {
    private static final Reply DROPPING = Reply.json("{\"bucket\":\"b\",\"dropping\":true}");
    private static final Reply FREE = Reply.json("{\"bucket\":\"b\"}");
    private static final Reply FORBIDDEN = Reply.problem(403, "forbidden", "failed");

    private static Reply members(String liveness) {
        return Reply.json("{\"members\":[{\"id\":\"n2\",\"inRing\":true,\"liveness\":\"" + liveness + "\"}]}");
    }

    private static Run drop(Reply members, Reply polled) throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.answering(asked ->
                    asked.method().equals("DELETE") ? DROPPING : asked.uri().endsWith("/members") ? members : polled);
            Run run = Terminal.runWithInput("y", "bucket", "drop", "b", "--url", node.url());
            assertThat(run.status()).as(run.err()).isEqualTo(ExitStatus.OK);
            return run;
        }
    }

    @Test
    void nothing_is_sent_without_a_confirmation() throws IOException {
        try (FakeNode node = new FakeNode().answering(DROPPING)) {
            Run run = Terminal.runWithInput("", "bucket", "drop", "b", "--url", node.url());

            assertThat(run.status()).isEqualTo(ExitStatus.NOT_COMPLETED);
            assertThat(node.asked).isEmpty();
        }
    }

    @Test
    void the_command_waits_for_the_name_unless_a_member_is_down() throws IOException {
        assertThat(drop(members("up"), FREE).out()).contains("whose name is free again");
        assertThat(drop(members("down"), FREE).out()).contains("dropping=true");
    }

    @Test
    void a_key_for_this_bucket_alone_is_enough() throws IOException {
        assertThat(drop(FORBIDDEN, FREE).out()).contains("whose name is free again");
    }

    @Test
    void a_drop_that_has_begun_is_never_reported_as_refused() throws IOException {
        assertThat(drop(members("up"), FORBIDDEN).out()).contains("dropping=true");
    }
}
