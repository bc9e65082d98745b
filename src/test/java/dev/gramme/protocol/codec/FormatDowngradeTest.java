package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.protocol.compat.FormatDowngrade;
import dev.gramme.protocol.message.Message;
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
}
