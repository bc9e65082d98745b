package dev.gramme.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Message;
import dev.gramme.transport.frame.BatchFormat;
import dev.gramme.transport.frame.WrongKeyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Released versions send and recognise these texts, so rewording one would change the protocol. */
class WireTextsTest {
    @ParameterizedTest
    @CsvSource({
        "UNSENT_CHANGES_FULL, the key has 4 MiB of changes that its history has not published yet: try again soon",
        "HISTORY_BEHIND, the bucket is written faster than its history is published: try again soon",
        "BATCH_FULL, there is no memory to store this record together with the others of its key: send it again in a"
                + " smaller batch"
    })
    void a_final_overload_travels_as_its_frozen_text_whatever_users_read(Failure failure, String text) {
        Bytes sent = encode(new PutOutcome.Failed(failure, "reworded"));

        assertThat(sent).isEqualTo(encode(new PutOutcome.Failed(Failure.OVERLOADED, text)));
        PutOutcome received = ((Message.CoordinatePutReply) MessageCodec.decode(sent)).outcome();
        assertThat(((PutOutcome.Failed) received).failure()).isEqualTo(failure);
    }

    private static Bytes encode(PutOutcome outcome) {
        return MessageCodec.encode(new Message.CoordinatePutReply(1, outcome));
    }

    @Test
    void a_duplicate_id_is_refused_in_the_released_words() {
        assertThat(Swim.ALREADY_RUNNING)
                .isEqualTo("a node with this id is already running. Give this one an id of its own, or stop the other"
                        + " first");
    }

    @Test
    void a_bridge_refuses_frames_in_the_released_words() {
        assertThat(DamagedFrames.REASON).isEqualTo("a frame that was damaged in transit");
        assertThat(BatchFormat.MISADDRESSED).isEqualTo("a batch for ");
        assertThat(WrongKeyException.MESSAGE)
                .isEqualTo("a batch sealed with another key: do both nodes have the same cluster key file?");
    }
}
