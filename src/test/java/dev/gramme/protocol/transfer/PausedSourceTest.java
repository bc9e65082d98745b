package dev.gramme.protocol.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.replica.FileTransferStore;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The source of a file transfer falls silent after 100 of 120 MiB. */
class PausedSourceTest extends TransferFixture implements FileTransferStore {
    private static final Bytes MEBIBYTE = Bytes.of(new byte[1 << 20]);
    private static final int PIECES = 120;
    private static final int PIECES_BEFORE_PAUSE = 100;

    private final List<Integer> added = new ArrayList<>();
    private int copied;
    private int installations;
    private NodeId source;

    @BeforeEach
    void transferUntilThePause() {
        fill();
        nodes.disks.values().forEach(disk -> disk.bulk = this);
        nodes.lost = flight -> {
            if (flight.message() instanceof FileRequest request && added.size() >= PIECES_BEFORE_PAUSE) {
                source = flight.to();
                return request.partition() == copied;
            }
            return false;
        };
        four.propose(nodes.ids);
        copied = four.gainedPartitions(joiningNode).nextSetBit(0);
        four.setPhaseOfAll(Phase.PREPARED, true);
        pass(2_000);
        assertThat(added).hasSize(PIECES_BEFORE_PAUSE);
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 100) {
            nodes.pause(90);
            nodes.pass(10);
            while (nodes.endReads()) {}
        }
    }

    private void expectInstalled(int pieces) {
        nodes.heal();
        pass(10_000);
        assertThat(added).hasSize(pieces);
        assertThat(installations).isOne();
        assertHoldsAll();
    }

    @Test
    void a_transfer_resumes_after_a_silence_that_is_short_for_its_size() {
        pass(30_000);

        expectInstalled(PIECES);
        assertThat(added).isEqualTo(IntStream.range(0, PIECES).boxed().toList());
    }

    @Test
    void a_transfer_resumes_however_long_the_process_of_its_source_was_stopped() {
        nodes.publish(source, Liveness.DOWN);
        nodes.pause(3_600_000);
        pass(1_000);

        expectInstalled(PIECES);
    }

    @Test
    void a_transfer_starts_over_after_a_long_silence_and_a_restart_of_its_source() {
        pass(20_000);
        nodes.down(source);
        nodes.pause(3_600_000);
        pass(1_000);
        nodes.start(source);

        expectInstalled(PIECES_BEFORE_PAUSE + PIECES);
    }

    @Test
    void a_transfer_starts_over_with_another_owner_when_its_source_is_removed_by_force() {
        nodes.down(source);
        pass(20_000);
        four.proposal = four.proposal.without(new TreeSet<>(List.of(source)));
        nodes.heal();
        BitSet received = received();
        nodes.ids.stream()
                .filter(node -> !node.equals(source))
                .forEach(node -> four.setPhase(node, Phase.PREPARED, true, received));

        expectInstalled(PIECES_BEFORE_PAUSE + PIECES);
    }

    @Test
    void a_source_that_is_up_but_never_answers_is_asked_key_by_key() {
        pass(50_000);

        assertThat(installations).isZero();
        assertHoldsAll();
    }

    @Override
    public long bytes(int partition) {
        return 0;
    }

    @Override
    public boolean isLarge(int partition) {
        return partition == copied;
    }

    @Override
    public Outgoing send(int partition) {
        return new Outgoing() {
            @Override
            public Piece read(Bytes position, int maxBytes) {
                int number = position.isEmpty() ? 0 : Integer.parseInt(position.text());
                return new Piece(
                        List.of(Bytes.utf8("" + number), MEBIBYTE),
                        number + 1 == PIECES ? Bytes.EMPTY : Bytes.utf8("" + (number + 1)));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public @Nullable Incoming receive(int partition) {
        return partition == copied ? new Received() : null;
    }

    /** It installs no key, so they all follow one by one. */
    private final class Received implements Incoming {
        @Override
        public void add(Piece piece) {
            added.add(Integer.valueOf(piece.parts().getFirst().text()));
        }

        @Override
        public boolean check(Filter keeps, int maxBytes) {
            return true;
        }

        @Override
        public long keys() {
            return 0;
        }

        @Override
        public Runnable installation() {
            return () -> installations++;
        }

        @Override
        public void close() {}
    }
}
