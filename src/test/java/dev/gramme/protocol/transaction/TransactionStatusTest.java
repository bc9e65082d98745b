package dev.gramme.protocol.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Bytes like these are on the disks of running clusters, so they must never change. */
class TransactionStatusTest {
    private static final Dot DOT = new Dot(1, 2);
    private static final TransactionStatus STATUS = new TransactionStatus(
            TransactionStatus.State.DECIDED,
            Bytes.utf8("digest"),
            new Dot(3, 4),
            List.of(
                    new PutOutcome.Written(
                            DOT,
                            5,
                            CausalContext.of(DOT).withDot(new Dot(1, 9)),
                            new NodeId("n1"),
                            3,
                            2,
                            1,
                            6,
                            Content.value(Bytes.utf8("old"), "")),
                    new PutOutcome.Written(DOT, 5, CausalContext.EMPTY, new NodeId("n2"), 0, 0, 1, 0),
                    new PutOutcome.Failed(Failure.CONDITION_FAILED, "no"),
                    new PutOutcome.Indeterminate(1, 2, "maybe")),
            List.of(
                    new TransactionStatus.Release(
                            Key.of("b", "written"),
                            new Action.Release(new Dot(7, 8), Content.value(Bytes.utf8("new"), "text/plain"))),
                    new TransactionStatus.Release(Key.of("b", "read"), new Action.Release(new Dot(7, 9), null))));
    private static final String STORED =
            "01e80706646967657374000000000000000304040000000000000000010200000000000000050100"
                    + "0000000000000102026e31030201000000000000000601000000000000000109000100036f6c6400"
                    + "000000000000000000000102000000000000000500026e3200000100000000000000000000010902"
                    + "6e6f020102056d61796265020162077772697474656e0000000000000007080100036e65770a7465"
                    + "78742f706c61696e00000162047265616400000000000000070900";

    @Test
    void a_status_is_written_in_the_frozen_layout() {
        assertThat(HexFormat.of().formatHex(STATUS.encode(1_000, 0).value().array()))
                .isEqualTo(STORED);
    }

    @Test
    void a_status_is_read_from_the_frozen_layout() {
        Key key = TransactionStatus.keyOf(Bytes.utf8("t"));
        Content stored = Content.value(Bytes.of(HexFormat.of().parseHex(STORED)), "");
        assertThat(TransactionStatus.Stored.decode(key, new Version(DOT, 7, stored)))
                .isEqualTo(new TransactionStatus.Stored(key, DOT, 7, 1_000, STATUS));
    }
}
