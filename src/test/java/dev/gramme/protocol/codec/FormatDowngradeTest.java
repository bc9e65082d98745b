package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.compat.FormatDowngrade;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FormatDowngradeTest {
    private static final int OLDER_FORMAT = Formats.DOTS - 1;

    private final RandomMessages messages = new RandomMessages(new Random(6));

    @Test
    void a_downgraded_message_needs_no_later_format() {
        int changed = 0;
        for (int i = 0; i < 4_000; i++) {
            Message message = messages.next(i % RandomMessages.TYPES);
            Message downgraded = FormatDowngrade.of(message, OLDER_FORMAT);
            int format = MessageCodec.formatOf(downgraded);
            if (format == Formats.RESOLVING || format >= Formats.LISTINGS) {
                // No bucket gets these properties, and nobody is asked for a listing or for leaves, before all
                // understand
                // it.
                continue;
            }
            assertTrue(MessageCodec.formatOf(downgraded) <= OLDER_FORMAT, message.toString());
            assertEquals(downgraded, MessageCodec.decode(MessageCodec.encode(downgraded)));
            changed += downgraded.equals(message) ? 0 : 1;
        }
        assertTrue(changed > 100, "only " + changed + " messages were changed");
    }

    @Test
    void a_member_with_the_current_format_gets_the_original_message() {
        for (int i = 0; i < 200; i++) {
            Message message = messages.next();
            assertSame(message, FormatDowngrade.of(message, MessageCodec.FORMAT));
        }
    }

    @Test
    void resent_writes_do_not_hide_that_a_state_needs_a_later_format() {
        Version version = new Version(new Dot(1, 1), 1, Content.value(Bytes.utf8("v"), ""));
        VersionSet strong = Register.proposed(new Ballot(1, 1, 1), version, Bytes.EMPTY, null, Bytes.EMPTY)
                .rememberingResent(List.of(new ReplacedWrite(1, 1, version.dot(), 0)));
        VersionSet state = Register.withPreConsensusHistory(strong, strong.context());
        assertTrue(state.hasResentWrites());
        Message put = new Message.ReplicaPut(1, Key.of("b", "k"), state, null, PurgeFence.NONE);

        Message.ReplicaPut sent = (Message.ReplicaPut) FormatDowngrade.of(put, Formats.HEDGED_WRITES);

        assertFalse(Register.of(sent.state()).hasPreConsensusHistory());
    }
}
