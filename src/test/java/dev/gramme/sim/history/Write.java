package dev.gramme.sim.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One put or delete that a client wanted, with all attempts at it. All attempts have the same idempotency key. */
public final class Write {
    /**
     * One request.
     *
     * @param w W of the request, or else of the bucket
     * @param aheadMillis how far the wall clock of the asked node was ahead of the simulated time
     * @param outcome null if the client stopped waiting
     */
    public record Attempt(
            NodeId asked,
            int w,
            boolean strict,
            long invokedNanos,
            long answeredNanos,

            long aheadMillis,
            @Nullable PutOutcome outcome) {
        public boolean acknowledged() {
            return outcome instanceof PutOutcome.Written;
        }
    }

    /**
     * A renewal of the value's expiry.
     *
     * @param answeredNanos {@link Long#MAX_VALUE} if the client stopped waiting: a node may still carry it out
     * @param isKept whether later strict reads must show the value until the new expiry: a strict quorum has stored the
     *     renewal, and the value had not expired by then
     */
    public record ExpiryRenewal(int ttlSeconds, long invokedNanos, long answeredNanos, boolean isKept) {}

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final int number;
    private final String client;
    private final Key key;
    private final boolean delete;
    private CausalPast seen;
    private final boolean hasOwnContext;
    private final List<CausalContext> foundContexts = new ArrayList<>(0);
    private boolean isHedged;
    private final int ttlSeconds;
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<ExpiryRenewal> renewals = new ArrayList<>();

    Write(int number, String client, Key key, boolean delete, CausalPast seen, int ttlSeconds) {
        this.number = number;
        this.client = client;
        this.key = key;
        this.delete = delete;
        this.seen = seen;
        this.hasOwnContext = !seen.context().isEmpty();
        this.ttlSeconds = ttlSeconds;
    }

    public int number() {
        return number;
    }

    public String client() {
        return client;
    }

    public Key key() {
        return key;
    }

    public boolean delete() {
        return delete;
    }

    public CausalPast seen() {
        return seen;
    }

    /**
     * Records what a version of this write replaces, if the asked node decides that by a read. Each attempt reads anew.
     * So the past has only versions that all attempts have seen, and the writes that any of them has seen.
     */
    public void sees(CausalPast past) {
        BitSet versions = (BitSet) past.versions().clone();
        if (!foundContexts.isEmpty()) {
            versions.and(seen.versions());
        }
        BitSet writes = (BitSet) past.writes().clone();
        writes.or(seen.writes());
        seen = new CausalPast(past.context(), past.time(), past.fastest(), versions, writes, past.unexpired());
        foundContexts.add(past.context());
    }

    /** Returns whether the client sends a context. */
    public boolean hasOwnContext() {
        return hasOwnContext;
    }

    /** Returns the client's context, or else those that the attempts have read. */
    public List<CausalContext> contexts() {
        return hasOwnContext ? List.of(seen.context()) : foundContexts;
    }

    /** Returns 0 if the value never expires. */
    public int ttlSeconds() {
        return ttlSeconds;
    }

    /**
     * Returns whether a node with this clock error may have seen the value as expired at this time. The time to live
     * counts from the request, by the clock of the asked node.
     */
    boolean mayHaveExpired(long atNanos, long aheadMillis, NodeTimes times) {
        return ttlSeconds > 0
                && attempts.stream()
                        .anyMatch(a -> atNanos - a.invokedNanos()
                                >= (ttlSeconds * 1_000L
                                                + times.lowestAheadMillis(
                                                        a, a.outcome() == null ? atNanos : a.answeredNanos())
                                                - aheadMillis
                                                - 2)
                                        * NANOS_PER_MILLI);
    }

    /** Returns the attempts in the order in which they ended. */
    public List<Attempt> attempts() {
        return attempts;
    }

    public void markHedged() {
        isHedged = true;
    }

    /** Returns how many attempts did not tell the nodes that they repeat an earlier one. */
    public int independentAttempts() {
        return isHedged ? 1 : attempts.size();
    }

    public void addRenewal(ExpiryRenewal renewal) {
        renewals.add(renewal);
    }

    public List<ExpiryRenewal> renewals() {
        return renewals;
    }

    public void addAttempt(Attempt attempt) {
        attempts.add(attempt);
    }

    /** Returns when the first attempt began; {@link Long#MAX_VALUE} if none has ended. */
    public long beganNanos() {
        return attempts.stream().mapToLong(Attempt::invokedNanos).min().orElse(Long.MAX_VALUE);
    }

    /** Returns until when a node may have carried out an attempt; {@link Long#MAX_VALUE} if one had no answer. */
    public long endedNanos() {
        return attempts.stream()
                .mapToLong(attempt -> attempt.outcome() instanceof PutOutcome.Written
                                || attempt.outcome() instanceof PutOutcome.Failed
                        ? attempt.answeredNanos()
                        : Long.MAX_VALUE)
                .max()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns when the write was first acknowledged; {@link Long#MAX_VALUE} if never. */
    public long acknowledgedNanos() {
        return attempts.stream()
                .filter(Attempt::acknowledged)
                .mapToLong(Attempt::answeredNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public boolean acknowledged() {
        return attempts.stream().anyMatch(Attempt::acknowledged);
    }

    /** Returns whether every attempt was reported as not written. */
    public boolean failedCertainly() {
        return !attempts.isEmpty() && attempts.stream().allMatch(a -> a.outcome() instanceof PutOutcome.Failed);
    }

    /** Returns the value and idempotency key of the write. */
    public String name() {
        return "w" + number;
    }

    /** Returns whether the writer of this write had seen the earlier one. */
    public boolean hasSeen(Write earlier) {
        return seen.writes().get(earlier.number);
    }

    /** Returns whether several attempts have each read what they replace. */
    boolean hasReadAgain() {
        return foundContexts.size() > 1;
    }

    @Override
    public String toString() {
        return name() + (delete ? " (delete by " : " (put by ") + client + ")";
    }
}
