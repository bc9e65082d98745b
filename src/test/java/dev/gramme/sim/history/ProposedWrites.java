package dev.gramme.sim.history;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.protocol.strong.RememberedWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records when proposers have applied each write of one strong key, going by the states that owners have stored.
 *
 * <p>For all that its client knows, an undecided write may act at any time, and a {@link Linearization} can't try the
 * combinations of dozens of them. These times leave it only those of the same few rounds to choose from. They need not
 * be trusted: they only rule out orders, so an order that is still found explains what the clients saw.
 */
public final class ProposedWrites {
    private final Set<Ballot> ballots = new HashSet<>();
    /** The write that each one followed when it was last applied; null if its state remembered none. */
    private final Map<RememberedWrite, @Nullable RememberedWrite> predecessors = new HashMap<>();

    private final Map<Long, LongSummaryStatistics> nanosByKeyHash = new HashMap<>();

    /** Records a state that an owner stores. A proposer stores its proposal before anybody else does. */
    public void recordStored(Register register, long nowNanos) {
        if (ballots.add(register.accepted())) {
            recordProposal(RememberedWrite.allOf(register), nowNanos);
        }
    }

    /** A proposal inherits its first writes from an earlier one, and has applied all from the first difference on. */
    void recordProposal(List<RememberedWrite> writes, long nowNanos) {
        boolean isNew = false;
        RememberedWrite previous = null;
        for (RememberedWrite write : writes) {
            isNew |=
                    !predecessors.containsKey(write) || (previous != null && !previous.equals(predecessors.get(write)));
            if (isNew) {
                predecessors.put(write, previous);
                nanosByKeyHash
                        .computeIfAbsent(write.keyHash(), first -> new LongSummaryStatistics())
                        .accept(nowNanos);
            }
            previous = write;
        }
    }

    /**
     * Returns the history without the undecided writes that nobody has proposed. Each of the others may act only after
     * its first proposal, and before the successful writes that began after its last one.
     *
     * @param all the key's whole history, of which {@code operations} may be a part
     */
    public List<StrongOperation> narrow(List<StrongOperation> operations, List<StrongOperation> all) {
        List<StrongOperation> narrowed = new ArrayList<>();
        for (StrongOperation operation : operations) {
            if (operation.isDecided()) {
                narrowed.add(operation);
            } else if (operation.mayHaveActed()
                    && nanosByKeyHash.get(ReplacedWrite.hash(Bytes.utf8(operation.name())))
                            instanceof LongSummaryStatistics proposed) {
                narrowed.add(operation.actingWithin(proposed.getMin(), endOfWriteAfter(proposed.getMax(), all)));
            }
        }
        return narrowed;
    }

    private static long endOfWriteAfter(long nanos, List<StrongOperation> operations) {
        return operations.stream()
                .filter(each -> each.invokedNanos() > nanos && !each.changesNothing())
                .mapToLong(StrongOperation::endedNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
