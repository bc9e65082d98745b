package dev.gramme.protocol.coordinator.put;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.compat.FormatDowngrade;
import dev.gramme.protocol.message.Message;
import org.junit.jupiter.api.Test;

class ReturnedDocumentTest {
    private static Message forwarded(boolean returnsValue) {
        PutCommand change = new PutCommand(
                Key.of("b", "k"), CausalContext.EMPTY, 0, Change.RENEWAL.asPatch(Bytes.EMPTY), RequestOptions.DEFAULT);
        return new Message.CoordinatePut(
                7,
                change.withMode(new WriteMode.AfterRead(VersionSet.EMPTY, PurgeFence.NONE, returnsValue)),
                PurgeFence.NONE,
                0);
    }

    @Test
    void only_a_coordinator_that_understands_the_request_is_asked_for_the_document() {
        Message asking = FormatDowngrade.of(forwarded(true), Formats.RETURNED_DOCUMENTS);
        assertEquals(forwarded(true), MessageCodec.decode(MessageCodec.encode(asking)));
        assertEquals(forwarded(false), FormatDowngrade.of(asking, Formats.RETURNED_DOCUMENTS - 1));
    }
}
