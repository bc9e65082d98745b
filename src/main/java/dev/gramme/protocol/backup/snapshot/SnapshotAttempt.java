package dev.gramme.protocol.backup.snapshot;

import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.message.Message;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One attempt of a backup to take a snapshot of the strong keys that contains each transaction whole or not at all. It
 * leads all members through the {@linkplain SnapshotStep steps}, each of which ends everywhere before the next begins.
 * {@code HOLD} pauses new transactions. With {@code CUT}, each member fixes its snapshot, at a slightly different
 * moment. With {@code WATCH} before and {@code CONFIRM} after that, it checks that no transaction was committing
 * meanwhile. {@code KEEP} ends the pause, and asks whether the snapshot is still valid.
 *
 * <p>A member that fails a step drops out. The attempt succeeds if a majority of each partition's owners is left,
 * because one of those would have seen any commit. The backup calls {@link #take}, reads the data if that succeeds, and
 * finally calls {@link #verify}.
 */
public final class SnapshotAttempt {
    /** The longest pause of transactions. Their default timeout leaves them enough time after it. */
    public static final int HOLD_MILLIS = 3_000;

    /** How long to wait for running transactions to end. Members that are still busy then drop out. */
    private static final int DRAIN_MILLIS = 1_500;

    /** Port: the members of the cluster. */
    public interface Members {
        /** Returns when each has answered, or has got a failed reply for its silence. */
        SortedMap<String, SnapshotReply> ask(Set<String> members, SnapshotStep step);

        long nowMillis();

        void pause(long millis);
    }

    private final SortedSet<String> all;
    private final List<List<String>> owners;
    private final SortedMap<String, String> obstacles = new TreeMap<>();
    private SortedSet<String> participants;
    private int majority = 1;

    /** @param owners of each partition */
    public SnapshotAttempt(Set<String> members, List<List<String>> owners) {
        this.all = new TreeSet<>(members);
        this.participants = all;
        this.owners = owners;
    }

    /** Returns why there is no snapshot; empty if the {@link #participants} have one. */
    public Optional<Rejection> take(Members members) {
        drain(members);
        step(members, SnapshotStep.WATCH);
        step(members, SnapshotStep.CUT);
        List<SnapshotReply> confirmed = step(members, SnapshotStep.CONFIRM);
        // Lets transactions run again, also at the members that have dropped out.
        members.ask(all, SnapshotStep.KEEP);
        // Successful replies differ only if the members use different rings.
        if (confirmed.stream().distinct().count() > 1) {
            return Rejection.of(SnapshotReply.RING_CHANGES);
        }
        confirmed.forEach(reply -> majority = reply.majority());
        return hasMajorities(owners) ? Optional.empty() : Rejection.of(describeObstacles());
    }

    /** Holds back new transactions, and waits a moment for the running ones to end. */
    private void drain(Members members) {
        long endMillis = members.nowMillis() + DRAIN_MILLIS;
        Backoff pauses = new Backoff(/* firstMillis= */ 20, /* maxMillis= */ 200);
        while (members.ask(all, SnapshotStep.HOLD).values().stream().anyMatch(SnapshotReply::isBusy)
                && members.nowMillis() < endMillis) {
            members.pause(pauses.nextMillis());
        }
    }

    /** A member that fails a step takes no further part. Returns the replies of the others. */
    private List<SnapshotReply> step(Members members, SnapshotStep step) {
        SortedMap<String, SnapshotReply> succeeded = new TreeMap<>();
        members.ask(participants, step).forEach((member, reply) -> {
            if (reply.isOk()) {
                succeeded.put(member, reply);
            } else {
                obstacles.put(member, reply.obstacle().orElseThrow().reason());
            }
        });
        participants = new TreeSet<>(succeeded.keySet());
        return List.copyOf(succeeded.values());
    }

    /** The members whose snapshots the backup reads. From all others it takes only {@link #withoutStrongKeys}. */
    public Set<String> participants() {
        return Collections.unmodifiableSet(participants);
    }

    /** Strong keys are those whose state has a register. */
    public static List<Message.KeyState> withoutStrongKeys(List<Message.KeyState> keyStates) {
        return keyStates.stream()
                .filter(keyState -> keyState.state().register() == null)
                .toList();
    }

    /**
     * Returns why the backup may hold a part of a transaction; empty if it can't. Must come after the last read.
     *
     * @param contributors for each partition, the owners that the backup has read
     */
    public Optional<Rejection> verify(Members members, List<List<String>> contributors) {
        // All participants must still have their snapshots, not only a majority: the states of one that has dropped out
        // are already merged into the backup.
        int read = participants.size();
        return step(members, SnapshotStep.KEEP).size() == read && hasMajorities(contributors)
                ? Optional.empty()
                : Rejection.of(describeObstacles());
    }

    private boolean hasMajorities(List<List<String>> ofPartitions) {
        return ofPartitions.stream()
                .allMatch(each -> each.stream().filter(participants::contains).count() >= majority);
    }

    private String describeObstacles() {
        return obstacles.isEmpty()
                ? "fewer than a majority of a partition's owners answer"
                : obstacles.entrySet().stream()
                        .map(each -> "at " + each.getKey() + ", " + each.getValue())
                        .collect(Collectors.joining("; "));
    }
}
