package dev.gramme.model.ring;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it at one moment: the rings ({@link Topology}), which members are up, and the cluster
 * version. Coordinators get their preference lists from {@link #forReads} and {@link #forWrites}. A
 * view is an immutable snapshot that all data loops of the node share, and is replaced when anything changes.
 *
 * <p>A view also caches the preference lists, because it lives for many requests. Each list is computed when it is
 * first needed. Two loops may compute the same one at once; both results are equal, so it does not matter which one
 * stays.
 *
 * <p>During a transition, writes go to the owners in both rings, and reads to those in one.
 */
public final class ClusterView {
    /** A prime, because lists of the same nodes in another order have similar hashes. */
    private static final int DISTINCT_SLOTS = 127;

    private final Topology topology;
    private final Ring ring;
    private final SortedMap<NodeId, Liveness> liveness;
    /** The members of either ring, without those that were declared permanently gone. In order of id. */
    private final Set<NodeId> serving;

    /** Whether reads ask suspects too: see {@link #isReadable}. */
    private final boolean readsAskSuspects;

    private final boolean writesAskSuspects;
    private final List<NodeId> suspects;
    private final SortedSet<NodeId> nonMembers;
    private final ClusterVersion version;
    private final SortedMap<NodeId, Long> bootIds;
    private final boolean current;
    private final boolean isDiskChecked;
    private final Sites sites;

    private final @Nullable PreferenceList[] reads;
    private final @Nullable PreferenceList[] writes;
    /** Some of those lists, by their hashes. */
    private final @Nullable PreferenceList[] distinct = new PreferenceList[DISTINCT_SLOTS];

    private @Nullable ClusterView forDeletes;

    /**
     * @param liveness the state of every member of the ring, this node included; a missing one counts as down
     * @param nonMembers known nodes that are in neither ring
     * @param bootIds of all known nodes: see {@link #bootId}
     * @param current see {@link #isCurrent}
     */
    public ClusterView(
            Topology topology,
            SortedMap<NodeId, Liveness> liveness,
            SortedSet<NodeId> nonMembers,
            ClusterVersion version,
            SortedMap<NodeId, Long> bootIds,
            boolean current,
            Sites sites) {
        this(topology, liveness, nonMembers, version, bootIds, current, sites, /* isDiskChecked= */ true);
    }

    public ClusterView(
            Topology topology,
            SortedMap<NodeId, Liveness> liveness,
            SortedSet<NodeId> nonMembers,
            ClusterVersion version,
            SortedMap<NodeId, Long> bootIds,
            boolean current,
            Sites sites,
            boolean isDiskChecked) {
        this.isDiskChecked = isDiskChecked;
        this.current = current;
        this.sites = sites;
        this.version = version;
        this.bootIds = Collections.unmodifiableSortedMap(new TreeMap<>(bootIds));
        this.topology = topology;
        this.ring = topology.readRing();
        this.liveness = Collections.unmodifiableSortedMap(new TreeMap<>(liveness));
        this.serving = new LinkedHashSet<>(topology.requiredMembers());
        this.readsAskSuspects = isMinority(Liveness::isReadable);
        this.writesAskSuspects = isMinority(Liveness::isWritable);
        this.suspects = serving.stream()
                .filter(node -> liveness.getOrDefault(node, Liveness.DOWN).state() == Liveness.State.SUSPECT)
                .toList();
        this.nonMembers = Collections.unmodifiableSortedSet(new TreeSet<>(nonMembers));
        this.reads = new PreferenceList[ring.partitions()];
        this.writes = new PreferenceList[ring.partitions()];
    }

    public Topology topology() {
        return topology;
    }

    /** Returns the cluster version that this node has saved. */
    public ClusterVersion version() {
        return version;
    }

    /** Returns the ring whose owners reads ask. */
    public Ring ring() {
        return ring;
    }

    /** Returns the state of every member of the ring; unmodifiable. */
    public SortedMap<NodeId, Liveness> liveness() {
        return liveness;
    }

    /** Whether messages of {@code node} are accepted: see {@link Topology#serves}. */
    public boolean serves(NodeId node) {
        return serving.contains(node);
    }

    /**
     * Whether {@code self}, whose view this is, takes clients' requests. A joining node waits until every other member
     * knows of it, because until then they ignore its messages.
     */
    public boolean takesRequests(NodeId self) {
        if (!serves(self) || topology.settled().members().containsKey(self)) {
            return serves(self);
        }
        Phase phase = topology.phase();
        // Either shows that all members are PREPARED, and so know the proposal in which this node joins.
        return topology.transferring() || (phase != null && phase.isAtLeast(Phase.RECEIVED));
    }

    /**
     * Returns the known nodes that are in neither ring: they have not joined yet, or have left and may still keep hints
     * for members. In order of id.
     */
    public SortedSet<NodeId> nonMembers() {
        return nonMembers;
    }

    /**
     * Whether the ring that reads use may be the cluster's current one: a majority of its members, this node included,
     * has used it since this node started, and no member has reported a later one. A node that was away may have been
     * removed, alone or with others, and other nodes may own its partitions. Until it knows better, it coordinates no
     * request with a strict quorum. The same holds until its {@linkplain #isDiskChecked disk is checked}, its time is
     * confirmed, and it has fetched the buckets that it missed or has given up waiting for them.
     */
    public boolean isCurrent() {
        return current;
    }

    /**
     * Whether this node may coordinate local requests. A majority of its site's members suffices for that, so that a
     * node can start while the link to the other sites is cut.
     */
    public boolean isCurrentInSite() {
        return current || sites.isConfirmed();
    }

    /**
     * Whether this node has asked the other members if its disk was rolled back, and has acted on their answers. Until
     * then, a partition that it takes for complete may lack acknowledged writes.
     */
    public boolean isDiskChecked() {
        return isDiskChecked;
    }

    public Sites sites() {
        return sites;
    }

    /** Returns the smallest local quorum of any site and partition. */
    public int leastLocalQuorum() {
        return IntStream.range(0, ring().partitions())
                .map(partition -> sites.leastMajorityOf(ring().owners(partition)))
                .min()
                .orElseThrow();
    }

    /** Returns {@link #bootId} for all known nodes. */
    public SortedMap<NodeId, Long> bootIds() {
        return bootIds;
    }

    /**
     * Returns the boot id of {@code node}, which changes with each restart; 0 if it has not been up since this node
     * started, or is refused.
     */
    public long bootId(NodeId node) {
        return bootIds.getOrDefault(node, 0L);
    }

    /** Whether fewer members can be used than a majority of a partition's owners. */
    private boolean isMinority(Predicate<Liveness> canBeUsed) {
        long usable = serving.stream()
                .map(node -> liveness.getOrDefault(node, Liveness.DOWN))
                .filter(canBeUsed)
                .count();
        return usable < ring.majority();
    }

    /**
     * Whether reads may ask {@code node}. False for a node that an operator has declared gone. A suspect counts only if
     * too few others are up for a majority: a node that suspects so many members is probably slow itself.
     */
    public boolean isReadable(NodeId node) {
        Liveness known = liveness.get(node);
        return known != null
                && (known.isReadable() || (readsAskSuspects && known.state() == Liveness.State.SUSPECT))
                && serving.contains(node);
    }

    /** Whether writes may go to {@code node}. Otherwise as {@link #isReadable}. */
    public boolean isWritable(NodeId node) {
        Liveness known = liveness.get(node);
        return known != null
                && (known.isWritable()
                        || (writesAskSuspects && known.state() == Liveness.State.SUSPECT && known.writable()))
                && serving.contains(node);
    }

    /** Returns the suspected members in order of id. Clients' requests ask them when the others are not enough. */
    public List<NodeId> suspects() {
        return suspects;
    }

    /** Whether an answer of {@code node} is worth waiting for: it is up, or only suspected. */
    public boolean mayAnswer(NodeId node) {
        return isReadable(node) || suspects.contains(node);
    }

    /** Whether {@code node} {@linkplain #mayAnswer may answer}, and its disk takes writes. */
    public boolean mayStore(NodeId node) {
        return mayAnswer(node) && liveness.getOrDefault(node, Liveness.DOWN).writable();
    }

    /**
     * Returns the view by which deletes are routed: members with full disks count as writable. They keep a reserve for
     * deletes, without which they could never free space.
     */
    public ClusterView forDeletes() {
        ClusterView view = forDeletes;
        if (view == null) {
            SortedMap<NodeId, Liveness> withRoom = new TreeMap<>(liveness);
            withRoom.replaceAll((node, known) -> new Liveness(known.state(), /* writable= */ true));
            view = withRoom.equals(liveness)
                    ? this
                    : new ClusterView(topology, withRoom, nonMembers, version, bootIds, current, sites, isDiskChecked);
            forDeletes = view;
        }
        return view;
    }

    /**
     * As {@link #firstWritableOwner}, but an owner with a full disk will do if there is no other. Background deletes,
     * such as those of expired items, are run by this owner, and must go on when all disks are full.
     */
    public @Nullable NodeId firstDeletingOwner(int partition) {
        return firstWritableOwner(partition) instanceof NodeId owner
                ? owner
                : forDeletes().firstWritableOwner(partition);
    }

    /** Returns the first of a partition's settled owners that can write now; null if none can. */
    public @Nullable NodeId firstWritableOwner(int partition) {
        return topology.settled().owners(partition).stream()
                .filter(this::isWritable)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the owners from which this node, {@code self}, copies a partition that it receives: {@link
     * Topology#sources}, and before them the owners that it replaces in its own site.
     *
     * <p>The owner whose place it takes may be in another site, and lack a write that a local quorum of this site has
     * acknowledged. If the site gains more places than it gives up, all its old owners are sources.
     */
    public List<NodeId> sources(int partition, NodeId self) {
        List<NodeId> sources = topology.sources(partition, self);
        if (!sites.areApart() || sources.isEmpty()) {
            return sources;
        }
        List<NodeId> before = sites.near(topology.remainingOwners(partition, self));
        List<NodeId> after = sites.near(topology.latest().owners(partition));
        LinkedHashSet<NodeId> all = new LinkedHashSet<>(before);
        // An owner that stays keeps its writes in the site, so only those that leave must be copied. But if the site
        // grows, the new owners might form a local quorum by themselves, and need the writes of all.
        if (after.size() <= before.size()) {
            after.forEach(all::remove);
        }
        all.addAll(sites.nearFirst(sources));
        return List.copyOf(all);
    }

    /** Returns the owners in the ring that reads use, and their fallbacks. */
    public PreferenceList forReads(int partition) {
        PreferenceList list = reads[partition];
        if (list == null) {
            list = shared(PreferenceList.of(ring.owners(partition), walk(partition), this::isReadable));
            reads[partition] = list;
        }
        return list;
    }

    /** Returns the owners in both rings, those of the settled one first, and their fallbacks. */
    public PreferenceList forWrites(int partition) {
        PreferenceList list = writes[partition];
        if (list == null) {
            list = shared(PreferenceList.of(topology.owners(partition), walk(partition), this::isWritable));
            writes[partition] = list;
        }
        return list;
    }

    /**
     * Returns an equal list of another partition if one is at hand. A small cluster has only a few different lists, and
     * these stay in the CPU's cache, unlike one for each partition.
     */
    private PreferenceList shared(PreferenceList list) {
        int slot = Math.floorMod(list.hashCode(), DISTINCT_SLOTS);
        PreferenceList known = distinct[slot];
        if (known != null && known.equals(list)) {
            return known;
        }
        distinct[slot] = list;
        return list;
    }

    /** Returns the members of both rings in order of preference, beginning with the ring that reads use. */
    public List<NodeId> walk(int partition) {
        if (topology.target() == null) {
            return ring.walk(partition);
        }
        LinkedHashSet<NodeId> order = new LinkedHashSet<>(ring.walk(partition));
        order.addAll(topology.settled().walk(partition));
        order.addAll(topology.latest().walk(partition));
        return List.copyOf(order);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterView view
                && topology.equals(view.topology)
                && liveness.equals(view.liveness)
                && nonMembers.equals(view.nonMembers)
                && version == view.version
                && bootIds.equals(view.bootIds)
                && current == view.current
                && isDiskChecked == view.isDiskChecked
                && sites.equals(view.sites);
    }

    @Override
    public int hashCode() {
        return 31 * topology.hashCode() + liveness.hashCode();
    }

    @Override
    public String toString() {
        return "ClusterView[topology=" + topology + ", liveness=" + liveness + "]";
    }
}
