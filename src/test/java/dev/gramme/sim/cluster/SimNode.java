package dev.gramme.sim.cluster;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.checks.RollbacksAreNoticed.Witnesses;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.disk.SimCatalogueFile;
import dev.gramme.sim.disk.SimDisk;
import dev.gramme.sim.disk.SimDotSource;
import dev.gramme.sim.disk.SimTopologyFile;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.SimClock;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.history.Rollbacks;
import dev.gramme.sim.network.MissedNews;
import dev.gramme.sim.network.SimNetwork;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One machine with a disk and a clock. While it is up, it runs a {@link NodeProcess}. */
public final class SimNode implements SimNetwork.Host {
    private final SimCluster cluster;
    private final NodeId id;
    private final RingMember claim;
    private final Randomness random;
    private final Randomness reserveDice;
    private final SimClock clock;
    private final SimDisk disk;
    private final SimTopologyFile topologyFile;
    private final SimCatalogueFile catalogueFile;
    private SimDotSource dots;
    private @Nullable NodeProcess process;
    private boolean stoppedCleanly = true;
    /** Whether a clean stop has left the actors on the disk, with or without a ring. An empty disk has none. */
    private boolean hasSavedActors;

    private boolean hasDiskImage;
    /** Null unless the snapshot was taken after a clean stop. */
    private @Nullable SimDotSource dotsOfSnapshot;

    private @Nullable PersistedTopology topologyOfSnapshot;
    private SortedMap<String, BucketProperties> bucketsOfSnapshot = new TreeMap<>();
    private final MissedNews missedNews = new MissedNews();
    private long losesMarksUntilNanos;
    private boolean isUnmounted;
    private boolean paused;
    private boolean hasSeeds = true;
    private int addressChanges;
    private final SortedMap<Integer, Long> completedNanos = new TreeMap<>();
    private final Deque<Runnable> deferred = new ArrayDeque<>();

    /** @param claim zone and weight in the node's configuration; the ring may have others */
    SimNode(SimCluster cluster, RingMember claim) {
        this.cluster = cluster;
        this.claim = claim;
        this.id = claim.id();
        this.random = cluster.random().fork("node " + id);
        this.clock = new SimClock(cluster.timeline());
        this.disk = new SimDisk(
                cluster.timeline(),
                random.fork("disk"),
                cluster.scenario().intervalMillis() * Timeline.MILLI,
                cluster.tampering().acknowledgesBeforeFsync(),
                cluster::recordDataLoss);
        if (cluster.scenario().has(Feature.REAL_STORAGE)) {
            disk.beginRecording();
        }
        this.topologyFile = new SimTopologyFile(cluster.timeline(), disk, random.fork("topology"));
        this.catalogueFile = new SimCatalogueFile(cluster.timeline(), disk, random.fork("catalogue"));
        this.dots = new SimDotSource(random.fork("dots"));
        this.reserveDice = random.fork("reserve");
    }

    /** Returns the address of a node's bridge after this many changes. */
    static String address(NodeId id, int addressChanges) {
        return id + ":" + (7000 + addressChanges);
    }

    public NodeId id() {
        return id;
    }

    public RingMember claim() {
        return claim;
    }

    /** Returns the address of the running process, or else of the next one. */
    @Override
    public String address() {
        return process == null ? address(id, addressChanges) : process.address();
    }

    /** Gives the node another address from its next start on. */
    public void changeAddress() {
        addressChanges++;
        note("moves to " + address() + " from its next start on");
    }

    public SimCluster cluster() {
        return cluster;
    }

    public SimClock clock() {
        return clock;
    }

    public Now now() {
        return clock.now();
    }

    void becameComplete(int partition) {
        completedNanos.put(partition, cluster.timeline().nowNanos());
    }

    /** Whether this node's replica of the partition was incomplete at any moment since then. */
    public boolean wasIncompleteSince(int partition, long nanos) {
        return disk.incompletePartitions().isIncomplete(partition)
                || completedNanos.getOrDefault(partition, Long.MIN_VALUE) >= nanos;
    }

    /** Returns what this node may acknowledge: with durability {@code interval}, also what is not yet fsynced. */
    public DiskContents stored() {
        return cluster.scenario().intervalMillis() == 0 ? disk.durable() : disk.visible();
    }

    public SimDisk disk() {
        return disk;
    }

    public SimDotSource dots() {
        return dots;
    }

    public SimTopologyFile topologyFile() {
        return topologyFile;
    }

    /** Returns the cluster id on the disk; 0 if there is none. */
    public long clusterId() {
        return topologyFile.content() instanceof PersistedTopology saved
                ? saved.identity().id()
                : 0;
    }

    public SortedMap<String, BucketProperties> buckets() {
        return catalogueFile.latest();
    }

    public MissedNews missedNews() {
        return missedNews;
    }

    public SimCatalogueFile catalogueFile() {
        return catalogueFile;
    }

    public @Nullable NodeProcess process() {
        return process;
    }

    @Override
    public boolean isUp() {
        return process != null;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Returns whether the node is up and not paused. */
    public boolean isWorking() {
        return process != null && !paused;
    }

    public void start() {
        if (process != null || isUnmounted || cluster.pool().isDestroyed(id)) {
            return;
        }
        if (hasSavedActors || (stoppedCleanly && topologyFile.content() != null)) {
            dots.suspend(clock.now().wallMillis());
        } else if (!stoppedCleanly) {
            switch (cluster.tampering().actorsAfterCrash()) {
                case NEW -> dots.startAsNewActors();
                case SAME -> dots.startWithSameActors();
                case SAME_WITH_REUSED_DOTS -> dots.startWithReusedDots();
            }
        }
        boolean mayHaveLostWrites =
                !stoppedCleanly && cluster.history().losses().maxUnsyncedNanos() > 0;
        stoppedCleanly = false;
        hasSavedActors = false;
        clock.processStarted(random.between(-Timeline.SECOND, 1_000 * Timeline.SECOND));
        note("starts");
        process = new NodeProcess(this, random.next(), hasSeeds);
        process.start();
        if (mayHaveLostWrites) {
            process.post(0, new DataEvent.UnsyncedCrash());
        }
    }

    /** Returns the random stream for the node's processes. */
    Randomness dice() {
        return random;
    }

    /** Removes the seeds from the node's configuration, so that somebody must tell it where the cluster is. */
    public void removeSeeds() {
        hasSeeds = false;
    }

    void addSeeds() {
        hasSeeds = true;
    }

    /** Ends the process at once. A prefix of the unsynced log entries survives. */
    public void crash() {
        if (process == null) {
            return;
        }
        note("crashes");
        cluster.history()
                .losses()
                .record(id, Losses.Kind.UNSYNCED_WRITES, cluster.timeline().nowNanos());
        end();
        disk.crash();
        afterStop();
    }

    /** Crashes the process, and keeps it from starting until {@link #mount}. */
    public void unmount() {
        crash();
        isUnmounted = true;
    }

    public void mount() {
        isUnmounted = false;
        start();
    }

    public void stopCleanly() {
        if (process == null) {
            return;
        }
        note("is stopped cleanly");
        end();
        stoppedCleanly = disk.close();
        hasSavedActors = stoppedCleanly;
        dots.close(clock.now().wallMillis());
        afterStop();
    }

    private void end() {
        if (process != null) {
            process.end();
            cluster.network().processEnded(id);
        }
        process = null;
        paused = false;
        deferred.clear();
    }

    private void afterStop() {
        topologyFile.processEnded();
        catalogueFile.processEnded(stoppedCleanly);
        if (cluster.tampering().losesHintsAtRestart()) {
            disk.dropAllHints();
        }
    }

    /** Crashes the process and replaces the disk by an empty one. */
    public void wipeDisk() {
        crash();
        countIf(!disk.durable().isEmpty(), RareCase.DISK_WIPED);
        note("has an empty disk");
        cluster.history()
                .losses()
                .record(id, Losses.Kind.WIPED_DISK, cluster.timeline().nowNanos());
        cluster.rollbacks().diskReplaced(id, Witnesses.UNCERTAIN);
        disk.wipe();
        topologyFile.wipe();
        dots.startAsNewActors();
        catalogueFile.restore(new TreeMap<>());
        stoppedCleanly = true;
        hasSavedActors = false;
    }

    /** Crashes the process and deletes its hints. */
    public void loseHints() {
        countIf(disk.durable().hintCount() > 0, RareCase.HINTS_LOST);
        crashWithLoss("has lost its hints", Losses.Kind.SILENT, disk.holdings(partition -> true));
        disk.dropAllHints();
    }

    /** Takes the snapshot for {@link #rollBackDisk}. */
    public void snapshotDisk() {
        dotsOfSnapshot = hasSavedActors ? dots.copy() : null;
        disk.takeSnapshot();
        topologyOfSnapshot = topologyFile.content();
        bucketsOfSnapshot = catalogueFile.durable();
    }

    /** Returns null if there is no snapshot, or it has no ring. */
    public @Nullable PersistedTopology topologyOfSnapshot() {
        return topologyOfSnapshot;
    }

    /**
     * Crashes the process and returns the disk to the snapshot. If all members are witnesses, the checkers excuse no
     * more than for a wiped disk.
     */
    public void rollBackDisk(Witnesses witnesses) {
        if (witnesses != Witnesses.ALL) {
            Ring ring = cluster.rings().settled();
            Rollbacks rollbacks = cluster.history().losses().rollbacks();
            rollbacks.add(
                    id, undoneByRollback(), ring.version(), cluster.timeline().nowNanos());
            if (ring.members().size() == 1 || cluster.scenario().sites() > 1) {
                // The only member of a ring or a site needs no witness.
                rollbacks.trusted(id, cluster.timeline().nowNanos());
            }
        }
        putBackSnapshot(witnesses);
        if (dotsOfSnapshot != null) {
            dots = dotsOfSnapshot.copy();
            hasSavedActors = true;
        }
    }

    private Holdings undoneByRollback() {
        return disk.undoneByRollback(cluster.history().purgedStates()::context);
    }

    private void putBackSnapshot(Witnesses witnesses) {
        countIf(disk.hasChangedSinceSnapshot(), RareCase.DISK_ROLLED_BACK);
        crashWithLoss(
                "has its disk rolled back",
                witnesses == Witnesses.ALL ? Losses.Kind.WIPED_DISK : Losses.Kind.SILENT,
                undoneByRollback());
        cluster.rollbacks().diskReplaced(id, witnesses);
        disk.rollBack();
        topologyFile.restore(topologyOfSnapshot);
        catalogueFile.restore(bucketsOfSnapshot);
    }

    /** Loses the witnesses' messages for a while, so that requests arrive before them. */
    public void loseMarksFor(long nanos) {
        losesMarksUntilNanos = cluster.timeline().nowNanos() + nanos;
    }

    /** Stops the process cleanly and takes the image for {@link #restoreDiskImage}. */
    public void stopAndCopyDisk() {
        stopCleanly();
        hasDiskImage = process == null && stoppedCleanly;
        if (hasDiskImage) {
            snapshotDisk();
        }
    }

    public boolean hasDiskImage() {
        return hasDiskImage;
    }

    /**
     * Crashes the process and replaces the data directory by the image. The node sees that the directory is a copy. So
     * all partitions are incomplete, and the actors are new.
     */
    public void restoreDiskImage() {
        putBackSnapshot(Witnesses.UNCERTAIN);
        disk.incompletePartitions().markAllIncomplete(0);
        cluster.reached(RareCase.DISK_IMAGE_RESTORED);
    }

    /**
     * Sets aside the file of a partition in which a checksum failed. The node loses everything that only this file had.
     */
    public void quarantineCorruptPartition(int partition, RareCase rareCase) {
        note("finds the file of partition " + partition + " corrupt");
        cluster.reached(rareCase);
        cluster.disturbed();
        cluster.history()
                .losses()
                .record(
                        id,
                        Losses.Kind.SILENT,
                        cluster.timeline().nowNanos(),
                        disk.holdings(each -> each == partition));
        disk.quarantine(partition);
        dots.renewActor();
    }

    private void countIf(boolean isReached, RareCase rareCase) {
        if (isReached) {
            cluster.reached(rareCase);
        }
    }

    private void crashWithLoss(String what, Losses.Kind loss, Holdings held) {
        crash();
        note(what);
        cluster.history().losses().record(id, loss, cluster.timeline().nowNanos(), held);
        dots.startAsNewActors();
        stoppedCleanly = true;
        hasSavedActors = false;
    }

    public void pause() {
        if (process != null && !paused) {
            note("is paused");
            paused = true;
        }
    }

    /** Runs this when the present pause ends, before anything that has waited for that. */
    public void beforeResuming(Runnable action) {
        deferred.addFirst(action);
    }

    public void resume() {
        if (paused) {
            note("is resumed");
            paused = false;
            while (!deferred.isEmpty() && !paused) {
                deferred.remove().run();
            }
        }
    }

    /** Fills the disk up to its reserve, or to the last byte, which the node learns from its next write. */
    public void fillDisk() {
        if (process != null && reserveDice.chance(0.5)) {
            fillDiskUpToReserve();
        } else {
            note("has a full disk");
            disk.fill();
        }
    }

    /** The node must be running. */
    public void fillDiskUpToReserve() {
        note("has only the reserve of its disk left");
        disk.fillUpToReserve();
        Objects.requireNonNull(process).selfChanged();
    }

    public void freeDisk() {
        note("has free disk space again");
        disk.free();
        if (process != null) {
            process.selfChanged();
        }
    }

    /** Runs an action in a process, or defers it while the process is paused. Does nothing if the process has ended. */
    public void run(NodeProcess owner, Runnable action) {
        if (process != owner) {
            return;
        }
        if (paused) {
            deferred.add(() -> run(owner, action));
        } else {
            action.run();
        }
    }

    @Override
    public void receive(NodeId from, Message message) {
        boolean isLost =
                message instanceof Message.DiskEpochs && cluster.timeline().nowNanos() < losesMarksUntilNanos;
        if (process != null
                && !isLost
                && cluster.upgrade().passes(from, id, message)
                && missedNews.filter(message, cluster.timeline().nowNanos()) instanceof Message heard) {
            process.receive(from, heard);
        }
    }

    @Override
    public void undeliverable(NodeId to, Message message) {
        if (process != null) {
            process.undeliverable(to, message);
        }
    }

    public void note(String what) {
        cluster.trace().note(cluster.timeline().nowNanos(), "*** " + id + " " + what);
    }
}
