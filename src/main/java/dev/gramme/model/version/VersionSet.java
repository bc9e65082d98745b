package dev.gramme.model.version;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one replica holds of one key, usually called its <em>state</em>: the siblings, their causal context,
 * and the writes that were recently replaced. This is the dotted version vector set that takes the place of Dynamo's
 * list of versions with vector clocks. Replicas store it and send it to each other. Immutable.
 *
 * <p>The context is the set of all dots that the state has seen, or <em>covers</em>. A dot that the context covers, but
 * that no sibling has, belongs to a replaced version. The main operations follow from that:
 *
 * <ul>
 *   <li>{@link #put} adds a client's write at its coordinator, and drops the siblings that the client had seen.
 *   <li>{@link #merge} combines the states of two replicas. It is a join, so order and repetition do not matter.
 *   <li>{@link #resolve} and {@link #unexpired} return what a reader sees.
 * </ul>
 *
 * @param context covers the dot of every sibling
 * @param siblings in order of their dots, tombstones included; unmodifiable
 * @param replaced the idempotency keys of recently replaced versions, because a retry may have created other versions
 *     of the same writes
 * @param register the Paxos ballots of a key in a strong bucket; null for any other key
 */
public record VersionSet(
        CausalContext context,
        List<Version> siblings,
        ReplacedWrites replaced,
        @Nullable Register register) {
    public static final VersionSet EMPTY = new VersionSet(CausalContext.EMPTY, List.of());

    public VersionSet {
        siblings = List.copyOf(siblings);
        for (int i = 0; i < siblings.size(); i++) {
            Dot dot = siblings.get(i).dot();
            if (!context.covers(dot)) {
                throw new IllegalArgumentException("the context " + context + " does not cover " + dot);
            }
            if (i > 0 && siblings.get(i - 1).dot().compareTo(dot) >= 0) {
                throw new IllegalArgumentException("siblings out of order at " + dot);
            }
        }
    }

    public VersionSet(CausalContext context, List<Version> siblings) {
        this(context, siblings, ReplacedWrites.NONE);
    }

    public VersionSet(CausalContext context, List<Version> siblings, ReplacedWrites replaced) {
        this(context, siblings, replaced, null);
    }

    /** Returns the same versions with another register, or with none. */
    VersionSet with(@Nullable Register other) {
        return new VersionSet(context, siblings, replaced, other);
    }

    /** Whether nothing was ever written to the key. The state of a deleted key is not empty: it holds a tombstone. */
    public boolean isEmpty() {
        return context.isEmpty();
    }

    /** Returns the siblings that are values, not tombstones. */
    public List<Version> values() {
        for (int i = 0; i < siblings.size(); i++) {
            Version sibling = siblings.get(i);
            if (sibling.content().tombstone()) {
                return siblings.stream()
                        .filter(each -> !each.content().tombstone())
                        .toList();
            }
        }
        return siblings;
    }

    public boolean hasStubs() {
        return siblings.stream().anyMatch(sibling -> sibling.content().isStub());
    }

    /** Returns the highest hybrid logical time among the siblings; 0 if there are none. */
    public long latestTime() {
        long latest = 0;
        for (int i = 0; i < siblings.size(); i++) {
            latest = Math.max(latest, siblings.get(i).time());
        }
        return latest;
    }

    /** Returns a sibling with this idempotency key; null if there is none, or if the key is empty. */
    public @Nullable Version find(Bytes idempotencyKey) {
        if (!idempotencyKey.isEmpty()) {
            for (int i = 0; i < siblings.size(); i++) {
                Version sibling = siblings.get(i);
                if (sibling.content().idempotencyKey().equals(idempotencyKey)) {
                    return sibling;
                }
            }
        }
        return null;
    }

    /** Whether the idempotency key of {@code content} was used to write a different value. */
    public boolean isKeyReused(Content content) {
        Version there = find(content.idempotencyKey());
        if (there != null) {
            return !there.content().hasSameValue(content);
        }
        ReplacedWrite gone = replaced.find(content.idempotencyKey());
        return gone != null && gone.wroteOther(content);
    }

    /** Returns the same state without the digests of replaced values. */
    public VersionSet withoutValueDigests() {
        return new VersionSet(context, siblings, replaced.withoutValueDigests(), register);
    }

    /**
     * Returns the join of two states. A sibling stays if the other state has it too, or has never seen it (Almeida et
     * al. 2014, "sync"). Commutative, associative and idempotent. If one of the two states is already the join, it is
     * returned itself.
     *
     * <p>If one dot names two different versions, one of them was damaged, and nobody knows which. All nodes keep the
     * same one ({@link Version#preferred}).
     */
    public VersionSet merge(VersionSet other) {
        if (other == this || other.isEmpty()) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        if (register != null || other.register != null) {
            return Register.merge(this, other);
        }
        List<Version> merged = mergedSiblings(other);
        CausalContext joined = context.join(other.context);
        ReplacedWrites union = replaced.union(other.replaced);
        if (joined.equals(context) && union.equals(replaced) && merged.equals(siblings)) {
            return this;
        }
        if (joined.equals(other.context) && union.equals(other.replaced) && merged.equals(other.siblings)) {
            return other;
        }
        return new VersionSet(joined, merged, union);
    }

    /**
     * Returns the join, and remembers the writes that it shows to be replaced: the siblings of one state that the other
     * one has seen and no longer holds. The node that replaced such a version may not have held it, and so may not have
     * known its idempotency key. The versions of a retried write also get the latest expiry that either state has for
     * any of them.
     *
     * <p>Unlike {@link #merge}, this is not a join: the result can depend on the order in which states meet, and even a
     * merge with an equal or empty state can raise an expiry. But it differs from the join only in what later merges
     * spread, so replicas still converge, also with those that only join.
     */
    public VersionSet mergeAndRemember(VersionSet other) {
        VersionSet merged = merge(other);
        // A strong key remembers its requests in its register instead.
        return merged.register != null
                ? merged
                : merged.rememberingReplaced(this)
                        .rememberingReplaced(other)
                        .sharingExpiries(this)
                        .sharingExpiries(other);
    }

    /**
     * A renewal has reached only the versions that its read found, but readers may get another version of the same
     * write. The renewed one may even be gone from this state, if the last write wins.
     */
    private VersionSet sharingExpiries(VersionSet before) {
        List<Version> shared = null;
        for (int i = 0; i < siblings.size(); i++) {
            Version version = siblings.get(i);
            for (int j = 0; j < before.siblings.size(); j++) {
                version = livingAsLongAs(version, before.siblings.get(j));
            }
            if (version != siblings.get(i)) {
                shared = shared == null ? new ArrayList<>(siblings) : shared;
                shared.set(i, version);
            }
        }
        return shared == null ? this : new VersionSet(context, shared, replaced);
    }

    private static Version livingAsLongAs(Version version, Version other) {
        if (other.content().expiresMillis() <= version.content().expiresMillis() || !isSameWrite(version, other)) {
            return version;
        }
        // Take the whole content, because only a stub may be left of this version.
        Version renewed = new Version(version.dot(), version.time(), other.content(), version.contiguous());
        return areAltered(version, renewed) ? version : version.preferred(renewed);
    }

    private VersionSet rememberingReplaced(VersionSet before) {
        if (before == this) {
            return this;
        }
        ReplacedWrites more = replaced;
        for (int i = 0; i < before.siblings.size(); i++) {
            Version sibling = before.siblings.get(i);
            Bytes key = sibling.content().idempotencyKey();
            if (!key.isEmpty() && isMissing(sibling) && more.find(key) == null) {
                more = more.with(ReplacedWrite.of(sibling, latestTime()));
            }
        }
        return more.equals(replaced) ? this : new VersionSet(context, siblings, more);
    }

    /**
     * Remembers a new version that a later one has overridden at once, because the clock of the node that took the
     * write is behind. It counts as replaced just before the later version, and not at its own time. Otherwise a key
     * that is often written would forget it first, and a retry would undo later writes.
     */
    public VersionSet rememberingOverridden(Version version) {
        if (version.content().idempotencyKey().isEmpty() || !isMissing(version)) {
            return this;
        }
        // A retry of this write is answered with the entry's time. With the winner's own time, that answer would look
        // like the one for the latest write, so stay one tick below.
        long time = Math.max(version.time(), latestTime() - 1);
        return new VersionSet(context, siblings, replaced.with(ReplacedWrite.of(version, time)));
    }

    /** Counts the write with this idempotency key among the {@link ResentWrites}, if the state knows it. */
    public VersionSet rememberingResent(Bytes idempotencyKey) {
        Version current = find(idempotencyKey);
        ReplacedWrite write =
                current == null ? replaced.find(idempotencyKey) : ReplacedWrite.of(current, current.time());
        return write == null
                ? this
                : withReplaced(
                        replaced.withResent(replaced.resent().with(write)).keepingResent());
    }

    /**
     * Keeps the recent writes that an earlier state remembers. A version from a clock that was far ahead makes them all
     * look more than a day old. They would be forgotten, and a retry of one could bring back a deleted value.
     */
    public VersionSet rememberingRecent(VersionSet earlier, long nowMillis) {
        return register != null ? this : withReplaced(replaced.keepingRecent(earlier.replaced, nowMillis));
    }

    /** Counts these changes of a document among the {@link ResentWrites}. */
    public VersionSet rememberingResent(List<ReplacedWrite> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        ResentWrites more = ResentWrites.of(
                changes.stream().map(change -> new ResentWrites.Entry(change, /* isReplaced= */ false)));
        return withReplaced(replaced.union(ReplacedWrites.NONE.withResent(more).coveredBy(context)));
    }

    /** Returns the state without the writes that the window has no room for. */
    public VersionSet within(RetryWindow window) {
        return register != null ? this : withReplaced(replaced.newest(window.replacedWrites()));
    }

    /**
     * Whether readers may see other values than in {@code other}, so that indexes and change streams must be told.
     * Equal siblings may read differently if they are documents: their merge counts a change once if it is known to
     * have been resent.
     */
    public boolean mayReadDifferentlyFrom(VersionSet other) {
        return !siblings.equals(other.siblings)
                || (siblings.size() > 1
                        && !replaced.resent().equals(other.replaced.resent())
                        && siblings.stream()
                                .anyMatch(sibling -> sibling.content().isOfDocument()));
    }

    public boolean hasResentWrites() {
        return !replaced.resent().isEmpty();
    }

    private VersionSet withReplaced(ReplacedWrites writes) {
        return writes.equals(replaced) ? this : new VersionSet(context, siblings, writes, register);
    }

    /** Whether this state has seen all these versions, and holds none of them. */
    boolean hasReplaced(DotRange range) {
        return context.covers(range)
                && siblings.stream().noneMatch(sibling -> range.contains(DotRange.of(sibling.dot())));
    }

    private boolean isMissing(Version version) {
        for (int i = 0; i < siblings.size(); i++) {
            if (siblings.get(i).dot().equals(version.dot())) {
                return false;
            }
        }
        return true;
    }

    private List<Version> mergedSiblings(VersionSet other) {
        List<Version> merged = new ArrayList<>(siblings.size() + other.siblings.size());
        int i = 0;
        int j = 0;
        while (i < siblings.size() || j < other.siblings.size()) {
            int order = compareAt(i, other, j);
            if (order == 0) {
                merged.add(siblings.get(i).preferred(other.siblings.get(j)));
            } else if (order < 0 && !other.context.covers(siblings.get(i).dot())) {
                merged.add(siblings.get(i));
            } else if (order > 0 && !context.covers(other.siblings.get(j).dot())) {
                merged.add(other.siblings.get(j));
            }
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
        return merged;
    }

    private int compareAt(int i, VersionSet other, int j) {
        if (i == siblings.size()) {
            return 1;
        }
        return j == other.siblings.size()
                ? -1
                : siblings.get(i).dot().compareTo(other.siblings.get(j).dot());
    }

    /**
     * Whether the same dot names different versions in the two states. Apart from a renewed expiry, a stub or a
     * revision, that happens only if one of the versions was damaged.
     */
    public boolean contradicts(VersionSet other) {
        // States of a strong key from different ballots may differ under one dot without any damage. The higher ballot
        // wins their merge, and comparing them would raise a false alarm.
        if (!Register.of(this).accepted().equals(Register.of(other).accepted())) {
            return false;
        }
        for (int i = 0, j = 0; i < siblings.size() && j < other.siblings.size(); ) {
            int order = compareAt(i, other, j);
            if (order == 0 && areAltered(siblings.get(i), other.siblings.get(j))) {
                return true;
            }
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
        return false;
    }

    private static boolean areAltered(Version one, Version other) {
        // Only one owner has replaced the expired value by a stub, which is no damage. Compare the checksums, by making
        // a stub of the other copy too.
        if (one.content().isStub() != other.content().isStub()) {
            return !Stub.ofAnySize(one).isRenewalOf(Stub.ofAnySize(other));
        }
        return !one.equals(other) && !one.isRenewalOf(other) && !one.isRevisionOf(other) && !other.isRevisionOf(one);
    }

    /**
     * Returns the state with a later expiry for all values that have one. The versions keep their dots. So a write or
     * delete that has replaced one of them also covers the renewed version, and {@link #merge} brings nothing back.
     * Values that have already expired stay expired, those that never expire stay so, and no expiry becomes earlier.
     *
     * @param expiresMillis milliseconds since the epoch
     */
    public VersionSet renewed(long expiresMillis, long wallMillis) {
        List<Version> renewed = new ArrayList<>(siblings.size());
        for (Version sibling : siblings) {
            long before = sibling.content().expiresMillis();
            boolean lengthens = before != 0 && !sibling.content().isExpired(wallMillis) && before < expiresMillis;
            renewed.add(lengthens ? sibling.withExpiry(expiresMillis) : sibling);
        }
        return new VersionSet(context, renewed, replaced);
    }

    /**
     * Returns the latest value, which is the same on all nodes with the same siblings; null if all siblings are
     * tombstones.
     */
    public @Nullable Version latestValue() {
        Version latest = null;
        for (Version value : values()) {
            if (latest == null || value.isLaterThan(latest)) {
                latest = value;
            }
        }
        return latest;
    }

    /**
     * Adds a new version. It replaces exactly the siblings that {@code seen} covers, and those with the same
     * idempotency key as one of them (Almeida et al. 2014, "update").
     *
     * <p>A version must be later than those that it replaces, so an earlier time, from a clock that is behind, is
     * raised. Otherwise two replicas could drop each other's last version in {@link #applyPolicy}: x overrides u, y
     * replaces x, u overrides y, and after a merge nothing is left.
     *
     * @param seen the writer's context. Dots that it covers and this state has never seen stay covered
     * @param version its dot is new: neither this state nor {@code seen} covers it. Its time is above that of all
     *     versions that the writer has seen ({@link HybridLogicalClock#tickAfter})
     */
    public VersionSet put(CausalContext seen, Version version) {
        if (context.covers(version.dot()) || seen.covers(version.dot())) {
            throw new IllegalStateException("dot minted twice: " + version.dot());
        }
        List<Version> kept = new ArrayList<>(siblings.size() + 1);
        int place = 0;
        long replacedTime = 0;
        List<Version> dropped = new ArrayList<>(siblings.size());
        for (Version sibling : siblings) {
            if (!seen.covers(sibling.dot()) && !isSameWriteAsOneSeen(sibling, seen)) {
                kept.add(sibling);
                place += sibling.dot().compareTo(version.dot()) < 0 ? 1 : 0;
            } else {
                dropped.add(sibling);
                replacedTime = Math.max(replacedTime, sibling.time());
            }
        }
        Version added = version.time() > replacedTime ? version : version.withTime(replacedTime + 1);
        kept.add(place, added);
        return new VersionSet(context.join(seen).withUpTo(version.dot()), kept, replacedBy(added, dropped));
    }

    private ReplacedWrites replacedBy(Version version, List<Version> dropped) {
        ReplacedWrites more = replaced;
        for (Version gone : dropped) {
            Bytes key = gone.content().idempotencyKey();
            // A write that replaces its own earlier version is still current, and must not count as replaced.
            if (!key.isEmpty() && !isSameWrite(gone, version)) {
                more = more.with(ReplacedWrite.of(gone, version.time()));
            }
        }
        return more;
    }

    /**
     * Whether {@code sibling} belongs to the same write as a sibling that the writer has seen. Two coordinators may
     * both have handled a retried write.
     */
    private boolean isSameWriteAsOneSeen(Version sibling, CausalContext seen) {
        return siblings.size() > 1 && siblings.stream().anyMatch(v -> seen.covers(v.dot()) && isSameWrite(v, sibling));
    }

    static boolean isSameWrite(Version a, Version b) {
        Bytes key = a.content().idempotencyKey();
        return !key.isEmpty() && key.equals(b.content().idempotencyKey());
    }

    /**
     * Returns the state as readers see it: the bucket's policy is applied, and of several versions of one write only
     * the latest is left.
     */
    public VersionSet resolve(ConflictPolicy policy) {
        return ConflictRules.dropOlderRetries(applyPolicy(policy));
    }

    /** Returns the state as a replica keeps it under the bucket's policy: see {@link ConflictRules}. */
    public VersionSet applyPolicy(ConflictPolicy policy) {
        if (siblings.isEmpty() || register != null) {
            return this;
        }
        return switch (policy) {
            case SIBLINGS, MERGE, STRONG -> ConflictRules.dropReplaced(withReplaced(replaced.keepingResent()));
            case LAST_WRITE_WINS -> ConflictRules.keepLatest(this);
        };
    }

    /**
     * Returns a {@linkplain #resolve resolved} state without the expired values.
     *
     * <p>Replicas keep an expired value, and it still overrides what it has overridden: if the last write wins, the
     * value before it does not come back. So no repair can revive an expired value. The context still covers it, so a
     * client that has read the key replaces it with its next write.
     */
    public VersionSet unexpired(long wallMillis) {
        for (int i = 0; i < siblings.size(); i++) {
            Version sibling = siblings.get(i);
            if (sibling.content().isExpired(wallMillis)) {
                return new VersionSet(
                        context,
                        siblings.stream()
                                .filter(s -> !s.content().isExpired(wallMillis))
                                .toList(),
                        replaced);
            }
        }
        return this;
    }

    /** Returns the dots of the siblings that have expired. */
    public List<Dot> expired(long wallMillis) {
        return siblings.stream()
                .filter(sibling -> sibling.content().isExpired(wallMillis))
                .map(Version::dot)
                .toList();
    }
}
