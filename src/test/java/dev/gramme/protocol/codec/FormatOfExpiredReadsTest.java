package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.compat.FormatDowngrade;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FormatOfExpiredReadsTest {
    private static final CausalContext SHOWN = CausalContext.of(new Dot(1, 2)).withDot(new Dot(1, 5));

    private static Message.KeyRequest put(@Nullable CausalContext unexpired) {
        Action put = Change.put(Bytes.utf8("{}")).asPatch(Bytes.EMPTY);
        PutCommand command = new PutCommand(
                        Key.of("b", "k"), CausalContext.of(new Dot(1, 9)), 0, put, RequestOptions.DEFAULT)
                .withMode(new WriteMode.AfterRead(VersionSet.EMPTY, PurgeFence.NONE));
        return new Message.CoordinatePut(7, command.withUnexpired(unexpired), PurgeFence.NONE, 0);
    }

    @Test
    void a_forwarded_put_says_which_part_of_its_read_had_not_expired() {
        assertEquals(put(SHOWN), MessageCodec.decode(MessageCodec.encode(put(SHOWN))));
    }

    @Test
    void an_older_member_gets_the_put_without_that() {
        assertEquals(Formats.EXPIRED_READS, MessageCodec.formatOf(put(SHOWN)));
        assertEquals(put(null), FormatDowngrade.of(put(SHOWN), Formats.EXPIRED_READS - 1));
    }

    @Test
    void an_older_member_gets_a_bundle_of_such_puts_too() {
        assertEquals(
                new Message.Requests(List.of(put(null), put(null))),
                FormatDowngrade.of(new Message.Requests(List.of(put(SHOWN), put(null))), Formats.EXPIRED_READS - 1));
    }
}
