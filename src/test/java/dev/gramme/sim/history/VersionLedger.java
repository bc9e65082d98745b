package dev.gramme.sim.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ActorLine;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Every dot and every version that any node has made, recorded from outside the nodes. */
public final class VersionLedger {
    public static final long STAND_IN_ACTOR = 0;

    /**
     * A version, as it was when a node first stored it.
     *
     * @param number position in the order in which versions were first stored
     * @param write number of the {@link Write} that made it
     * @param siblings how many versions the state had then, this one included
     * @param aheadMillis how far the node's wall clock was ahead of the simulated time
     */
    public record KnownVersion(
            int number,
            Key key,
            Version version,
            int write,
            int siblings,
            NodeId node,
            long atNanos,
            long aheadMillis) {
        /** Whether it only stands for versions that real clients could not see. Its time is then an upper bound. */
        public boolean isStandIn() {
            return version.dot().actor() == STAND_IN_ACTOR;
        }

        @Override
        public String toString() {
            return "w" + write + " as " + version.dot() + " (made at " + node + " at " + History.seconds(atNanos) + ")";
        }
    }

    private record MintedDot(NodeId node, long atNanos) {}

    private final SortedMap<Dot, MintedDot> minted = new TreeMap<>();
    private final SortedMap<Dot, KnownVersion> versions = new TreeMap<>();
    private final Map<Integer, List<KnownVersion>> byWrite = new HashMap<>();
    private final Map<Key, List<KnownVersion>> byKey = new HashMap<>();
    private final SortedSet<Dot> altered = new TreeSet<>();
    /** Numbers of the versions that all nodes have lost and none has received again. */
    private final BitSet lost = new BitSet();

    private final List<String> duplicateDots = new ArrayList<>();
    private final Forgetting forgetting;

    VersionLedger(ShortenedWindows windows) {
        this.forgetting = new Forgetting(this, windows);
    }

    public Forgetting forgetting() {
        return forgetting;
    }

    /** Records that a node minted this dot. */
    public void recordMinted(NodeId node, Dot dot, long nowNanos) {
        MintedDot before = minted.putIfAbsent(dot, new MintedDot(node, nowNanos));
        if (before != null) {
            duplicateDots.add("dot " + dot + " was minted at " + before.node + " at " + History.seconds(before.atNanos)
                    + " and again at " + node + " at " + History.seconds(nowNanos));
        }
    }

    /** Records the versions of a state that a node stores. */
    public void recordStored(NodeId node, Key key, VersionSet state, long nowNanos, long aheadMillis) {
        for (Version sibling : state.siblings()) {
            KnownVersion before = versions.get(sibling.dot());
            if (before == null) {
                add(new KnownVersion(
                        versions.size(),
                        key,
                        sibling,
                        writeNumber(sibling),
                        state.siblings().size(),
                        node,
                        nowNanos,
                        aheadMillis));
            } else if (before.write != writeNumber(sibling) || !before.key.equals(key)) {
                duplicateDots.add("dot " + sibling.dot() + " is " + before + " of " + before.key + " and also w"
                        + writeNumber(sibling) + " of " + key + " at " + node + " at " + History.seconds(nowNanos));
            } else {
                lost.clear(before.number);
            }
        }
    }

    private void add(KnownVersion version) {
        versions.put(version.version().dot(), version);
        byWrite.computeIfAbsent(version.write(), write -> new ArrayList<>()).add(version);
        byKey.computeIfAbsent(version.key(), key -> new ArrayList<>()).add(version);
    }

    public List<KnownVersion> ofWrite(int write) {
        return byWrite.getOrDefault(write, List.of());
    }

    /** Marks versions as lost that no node has any more, neither in a state nor among its replaced writes. */
    public void markLost(Predicate<KnownVersion> isLost) {
        versions.values().stream().filter(isLost).forEach(version -> lost.set(version.number()));
    }

    /**
     * Returns whether the nodes can know that a client with this past has seen the write behind this version. They can
     * if the client has seen this version, or another one of the same write that some node still knew.
     *
     * <p>A client can read a version before any disk has it. If all nodes then lose it, the client's context names a
     * dot that no node can match to a write, and a retry becomes a new write.
     */
    public boolean isProvablySeen(KnownVersion version, CausalPast seen) {
        return seen.versions().get(version.number())
                || seen.writes().get(version.write())
                        && ofWrite(version.write()).stream()
                                .anyMatch(m -> seen.versions().get(m.number()) && !lost.get(m.number()));
    }

    /** Records that a node stores another value under this dot than was written, and can't notice. */
    public void markAltered(Dot dot) {
        altered.add(dot);
    }

    public boolean isAltered(Dot dot) {
        return altered.contains(dot);
    }

    /** Whether a node with this state takes a retry for another write, because memory has altered its first attempt. */
    public boolean mistakesRetry(VersionSet held, Content retry) {
        return held.find(retry.idempotencyKey()) instanceof Version first
                && isAltered(first.dot())
                && held.isKeyReused(retry);
    }

    /** Returns why a retry of this write may look like another write; else null. */
    public @Nullable Excuse excuseForAltered(Write write) {
        return ofWrite(write.number()).stream()
                        .anyMatch(known -> isAltered(known.version().dot()))
                ? Excuse.ALTERED_IN_MEMORY
                : null;
    }

    public @Nullable KnownVersion find(Dot dot) {
        return versions.get(dot);
    }

    /** Returns the version of a dot that a client or a node has seen, so that it must exist. */
    public KnownVersion require(Dot dot) {
        KnownVersion found = versions.get(dot);
        if (found == null) {
            throw new IllegalStateException("a node returned a version that no node has stored: " + dot);
        }
        return found;
    }

    /** Returns the version that this answer acknowledged. No node stored it if a later write beat it at once. */
    public Version acknowledgedVersion(PutOutcome.Written written) {
        KnownVersion known = versions.get(written.dot());
        return known == null ? new Version(written.dot(), written.time(), Content.delete()) : known.version();
    }

    /**
     * Returns whether nodes surely still remember the idempotency key of this version's write. They do if few writes
     * can have been replaced since its first version: the siblings of that one, which a single write may replace
     * together, and the versions of the key that were made later.
     */
    boolean isRetryRecognised(KnownVersion version) {
        KnownVersion first = version;
        for (KnownVersion other : ofWrite(version.write())) {
            if (other.atNanos() < first.atNanos()) {
                first = other;
            }
        }
        long since = first.atNanos();
        long later = byKey.get(version.key()).stream()
                .filter(m -> m.atNanos() >= since)
                .count();
        return first.siblings() + later <= RetryWindow.DEFAULT.replacedWrites() / 2;
    }

    public Collection<KnownVersion> all() {
        return versions.values();
    }

    /**
     * Returns whether a background delete that began between these times knows the actors of the node that made this
     * version. It does if the node told its last dots then, or before that, when it left the ring: each time it mints a
     * dot of each actor. Otherwise it could not be reached, or a restart lies between the two actors.
     */
    boolean isNodeKnown(KnownVersion version, long fromNanos, long toNanos) {
        long lastNanos = minted.values().stream()
                .filter(dot -> dot.node.equals(version.node()))
                .mapToLong(MintedDot::atNanos)
                .max()
                .orElse(0);
        return minted.entrySet().stream()
                .filter(entry -> entry.getValue().node.equals(version.node()))
                .filter(entry -> isSameNode(
                        entry.getKey().actor(), version.version().dot().actor()))
                .anyMatch(entry -> {
                    long at = entry.getValue().atNanos;
                    return (at < fromNanos ? at == lastNanos : at <= toNanos) && toldAt(version.node(), at);
                });
    }

    /** To tell its last dots, a node mints one of each actor, without a version. A strong write may leave one. */
    private boolean toldAt(NodeId node, long nanos) {
        Set<Long> actors = new HashSet<>();
        minted.forEach((dot, made) -> {
            if (made.node.equals(node) && made.atNanos == nanos && !versions.containsKey(dot)) {
                actors.add(dot.actor());
            }
        });
        return actors.size() > 1;
    }

    private static boolean isSameNode(long actor, long other) {
        return actor == other || ActorLine.isLater(actor, other) || ActorLine.isLater(other, actor);
    }

    /** Returns a description of each dot that was used twice. */
    public List<String> duplicateDots() {
        return duplicateDots;
    }

    /** Reads the number from the idempotency key. Some mutants append a suffix to it. */
    private static int writeNumber(Version version) {
        String name = version.content().idempotencyKey().text();
        int end = name.indexOf('#');
        return Integer.parseInt(name.substring(1, end < 0 ? name.length() : end));
    }
}
