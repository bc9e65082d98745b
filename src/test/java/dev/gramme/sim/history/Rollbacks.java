package dev.gramme.sim.history;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * The disks that returned to a snapshot although not all members could tell. Such a disk does more harm than a wiped
 * one only if its node trusts it before a witness answers.
 */
public final class Rollbacks {
    private static final long NEVER = Long.MAX_VALUE;

    private static final class Rollback {
        final NodeId node;
        final Holdings undone;
        final long ringVersion;
        final long atNanos;
        long trustedNanos = NEVER;
        long noticedNanos = NEVER;

        /** Whether a new owner may have fetched the disk's partitions before the rollback was noticed. */
        boolean mayBeCopied;

        /** Whether all other disks were restored at the same moment. */
        boolean isOfAllDisks;

        Rollback(NodeId node, Holdings undone, long ringVersion, long atNanos) {
            this.node = node;
            this.undone = undone;
            this.ringVersion = ringVersion;
            this.atNanos = atNanos;
        }
    }

    private final List<Rollback> all = new ArrayList<>();
    private final ObjLongConsumer<Holdings> onLostVotes;

    Rollbacks(ObjLongConsumer<Holdings> onLostVotes) {
        this.onLostVotes = onLostVotes;
    }

    public void add(NodeId node, Holdings undone, long ringVersion, long nowNanos) {
        all.add(new Rollback(node, undone, ringVersion, nowNanos));
        if (nodesSince(0) > 1) {
            // Half of a key's owners may have lost their votes, so it does not help that they notice.
            all.forEach(rollback -> onLostVotes.accept(rollback.undone, nowNanos));
        }
    }

    /** Records that the rollbacks of this moment have restored all disks of the cluster. */
    public void allDisksRestored(long nowNanos) {
        all.forEach(rollback -> rollback.isOfAllDisks |= rollback.atNanos == nowNanos);
    }

    /** Records that the node lets its disk count in quorums. */
    public void trusted(NodeId node, long nowNanos) {
        for (Rollback rollback : unnoticedAt(node)) {
            if (rollback.trustedNanos == NEVER) {
                rollback.trustedNanos = nowNanos;
                onLostVotes.accept(rollback.undone, nowNanos);
            }
        }
    }

    public void noticed(NodeId node, long ringVersion, boolean isRingChanging, long nowNanos) {
        for (Rollback rollback : unnoticedAt(node)) {
            rollback.noticedNanos = nowNanos;
            rollback.mayBeCopied = isRingChanging || ringVersion != rollback.ringVersion;
        }
    }

    private List<Rollback> unnoticedAt(NodeId node) {
        return all.stream()
                .filter(rollback -> rollback.node.equals(node) && rollback.noticedNanos == NEVER)
                .toList();
    }

    /**
     * Whether a read between the two times may have taken a disk for complete that had lost a write.
     *
     * @param isCopiedByRebuild whether another owner had to rebuild the write too, perhaps from that disk
     */
    boolean hide(
            Predicate<Holdings> holders, long writtenNanos, long fromNanos, long toNanos, boolean isCopiedByRebuild) {
        return all.stream()
                .filter(each -> each.atNanos >= writtenNanos && each.atNanos <= toNanos && holders.test(each.undone))
                .anyMatch(each -> each.noticedNanos == NEVER
                        || (each.trustedNanos <= toNanos
                                && (fromNanos < each.noticedNanos || each.mayBeCopied || isCopiedByRebuild)));
    }

    /** Whether no node has noticed the rollback of one of these disks. */
    public boolean isUnnoticed(Predicate<Holdings> holders) {
        return all.stream().anyMatch(rollback -> rollback.noticedNanos == NEVER && holders.test(rollback.undone));
    }

    /** Whether one of these disks was restored together with all others, noticed or not. */
    public boolean isOfAllDisks(Predicate<Holdings> holders) {
        return all.stream().anyMatch(rollback -> rollback.isOfAllDisks && holders.test(rollback.undone));
    }

    long nodesSince(long nanos) {
        return all.stream()
                .filter(rollback -> rollback.atNanos >= nanos)
                .map(rollback -> rollback.node)
                .distinct()
                .count();
    }
}
