package dev.gramme.protocol.controlplane;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.compat.VersionedCodec;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.version.VersionSettings;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Control planes under simulated time.
 *
 * <p>Messages take 1 to 20 ms and may overtake each other. Links can be cut in one direction. Processes can be killed,
 * paused, restarted, moved to another address, or started twice with one id. A message goes to the process at the
 * address that its sender knows for the member. A refusal also goes to the process that it answers.
 */
public final class ControlCluster {
    private static final long EPOCH_MILLIS = 1_790_000_000_000L;

    static final Timings TIMINGS = Timings.CONNECTED;
    private static final long TICK_MILLIS = 10;
    private static final long DISK_MILLIS = 10;

    /**
     * The settings of one process that a test can vary.
     *
     * @param isListed whether it gets the list of all members, and with it the first ring
     * @param listedZone the zone that the list gives to all members
     * @param zone of this process
     */
    public record Setup(
            String cluster,
            int partitions,
            int replicas,
            int weightOfFirst,
            boolean isListed,
            String listedZone,
            String zone) {
        public Setup(String cluster, int partitions, int replicas, int weightOfFirst, boolean isListed) {
            this(cluster, partitions, replicas, weightOfFirst, isListed, "", "");
        }

        public Setup in(String isListed, String own) {
            return new Setup(cluster, partitions, replicas, weightOfFirst, this.isListed, isListed, own);
        }

        public static final Setup USUAL = new Setup("test", 32, 3, 100, true);
        public static final Setup UNLISTED = new Setup("test", 32, 3, 100, false);
    }

    public final class Process {
        public final NodeId id;
        public final long bootId;
        final String address;
        public final ControlPlane plane;
        final Deque<ControlEvent> inbox = new ArrayDeque<>();
        public final List<String> stops = new ArrayList<>();
        public final List<ControlEffect> effects = new ArrayList<>();
        SortedMap<String, BucketProperties> published = new TreeMap<>();
        AccessKeyTable accessKeys;
        /** The keys that this process has written to its disk. */
        AccessKeyTable savedKeys;

        public @Nullable PersistedTopology savedTopology;

        public SortedMap<NodeId, String> peers = new TreeMap<>();
        public boolean paused;
        public boolean isDiskFull;
        boolean refusesBuckets;
        boolean dead;
        final boolean runsPreviousRelease = release.wireFormat() < VersionSettings.THIS_RELEASE.wireFormat();

        private Process(
                NodeId id, String address, Setup setup, StoredAccessKeys stored, @Nullable PersistedTopology kept) {
            this.id = id;
            this.address = address;
            bootId = random.nextLong();
            this.accessKeys = stored.table();
            this.savedKeys = stored.table();
            this.savedTopology = kept;
            plane = new ControlPlane(
                    settings(id, address, bootId, setup),
                    new TreeMap<>(),
                    stored,
                    kept == null ? SavedDiskEpochs.NONE : epochsOnDisk.getOrDefault(id, SavedDiskEpochs.NONE),
                    kept);
            if (kept != null && attemptsOnDisk.get(id) instanceof byte[] file) {
                plane.resume(LastAttempt.decode(file));
            }
        }

        public Liveness.State sees(String other) {
            Liveness liveness = plane.view().liveness().get(new NodeId(other));
            return liveness == null ? Liveness.State.DOWN : liveness.state();
        }

        public ClusterSnapshot snapshot() {
            return plane.snapshot(now());
        }

        public ClusterSnapshot.MemberState snapshot(String member) {
            return snapshot().members().stream()
                    .filter(m -> m.id().name().equals(member))
                    .findFirst()
                    .orElseThrow();
        }

        public List<ControlEffect> handle(ControlEvent event) {
            if (event instanceof ControlEvent.AccessKeysSaved saved) {
                savedKeys = saved.accessKeys();
            }
            List<ControlEffect> done = plane.handle(event, now());
            effects.addAll(done);
            done.forEach(effect -> carryOut(this, effect));
            return done;
        }

        /** Returns the effects of a change and of its write, which takes no time. */
        List<ControlEffect> setAndSave(ControlEvent.SetBucket set) {
            List<ControlEffect> done = new ArrayList<>(handle(set));
            for (ControlEffect effect : List.copyOf(done)) {
                if (effect instanceof ControlEffect.PublishBuckets write) {
                    done.addAll(handle(new ControlEvent.BucketsSaved(write.version(), /* isSaved= */ true)));
                }
            }
            return done;
        }

        /** The last answer to an operator; null if there was none. */
        @Nullable
        public ClusterCommandOutcome answer() {
            return effects.stream()
                    .filter(ControlEffect.Administered.class::isInstance)
                    .map(e -> ((ControlEffect.Administered) e).answer())
                    .reduce((first, last) -> last)
                    .orElse(null);
        }
    }

    private record Delivery(long atMillis, Process to, ControlEvent event) {}

    private final SplittableRandom random;
    private final int size;
    private final List<Delivery> network = new ArrayList<>();
    private final TreeSet<String> cut = new TreeSet<>();
    private final SortedMap<String, Process> byAddress = new TreeMap<>();
    private final List<Process> processes = new ArrayList<>();
    public final SortedMap<NodeId, SavedDiskEpochs> epochsOnDisk = new TreeMap<>();
    private final SortedMap<NodeId, byte[]> attemptsOnDisk = new TreeMap<>();
    /** The addresses in the list of members that the next processes get. */
    final SortedMap<NodeId, String> listed = new TreeMap<>();

    /** The release that the next processes run. */
    public VersionSettings release = VersionSettings.THIS_RELEASE;

    private @Nullable NodeId lone;
    private long millis = 1_000_000;

    /** The longest delay of a message. */
    int slowestMillis = 20;

    /**
     * Whether a refusal returns by the connection of the refused message; otherwise it goes to the member's address
     * only.
     */
    public boolean refusalsComeBack = true;

    public ControlCluster(int size, long seed) {
        this.size = size;
        this.random = new SplittableRandom(seed);
        for (int i = 1; i <= size; i++) {
            listed.put(node(i), address(i));
        }
    }

    public static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    public static String address(int number) {
        return "127.0.0.1:" + (7000 + number);
    }

    private ControlSettings settings(NodeId self, String address, long bootId, Setup setup) {
        List<RingMember> members = new ArrayList<>();
        SortedMap<NodeId, String> bridges = new TreeMap<>(listed);
        for (int i = 1; i <= size; i++) {
            int weight = i == 1 ? setup.weightOfFirst() : 100;
            members.add(new RingMember(node(i), setup.listedZone(), weight));
        }
        bridges.remove(self);
        if (self.equals(lone)) {
            members = List.of(new RingMember(self, "", 100));
            bridges.clear();
        }
        Ring ring = Claim.first(setup.partitions(), setup.replicas(), members);
        return new ControlSettings(
                self,
                bootId,
                setup.cluster(),
                setup.partitions(),
                setup.replicas(),
                setup.zone(),
                self.equals(node(1)) ? setup.weightOfFirst() : 100,
                address,
                "http-of-" + self,
                "test",
                1,
                TIMINGS,
                setup.isListed() ? ring : null,
                setup.isListed() ? bridges : new TreeMap<>(),
                setup.isListed() && address.equals(listed.get(self)),
                release);
    }

    public void startAll() {
        for (int i = 1; i <= size; i++) {
            start(i);
        }
    }

    public Process start(int number) {
        return start(number, Setup.USUAL);
    }

    /** Starts a process at the member's address, in place of the one there. */
    public Process start(int number, Setup setup) {
        return startAt(number, address(number), setup, null);
    }

    public Process startAt(int number, String address, Setup setup, @Nullable PersistedTopology kept) {
        return startAt(number, address, setup, StoredAccessKeys.NONE, kept);
    }

    /** Starts a process that finds these keys of clients on its disk. */
    Process start(int number, AccessKeyTable accessKeys) {
        return startAt(
                number,
                address(number),
                Setup.USUAL,
                new StoredAccessKeys(accessKeys, !accessKeys.isOpen(), false),
                null);
    }

    /** Starts a member again with its disk. */
    public Process restart(int number) {
        Process before = at(number);
        before.dead = true;
        AccessKeyTable keys = before.savedKeys;
        StoredAccessKeys stored = new StoredAccessKeys(keys, !keys.isOpen(), before.plane.mayLackKeys());
        Setup setup = number > size ? Setup.UNLISTED : Setup.USUAL;
        return startAt(number, before.address, setup, stored, before.savedTopology);
    }

    /** Starts a member with an empty disk, and these keys from its configuration. */
    Process startEmpty(int number, AccessKeyTable configured) {
        Process before = at(number);
        if (before != null) {
            before.dead = true;
        }
        return startAt(number, address(number), Setup.USUAL, new StoredAccessKeys(configured, false, true), null);
    }

    private Process startAt(
            int number, String address, Setup setup, StoredAccessKeys accessKeys, @Nullable PersistedTopology kept) {
        Process process = new Process(node(number), address, setup, accessKeys, kept);
        processes.add(process);
        byAddress.put(address, process);
        return process;
    }

    /** Starts a node that is not in the list of members, with an empty disk and these keys from its configuration. */
    Process startToJoin(int number, AccessKeyTable configured) {
        Process joining =
                startAt(number, address(number), Setup.UNLISTED, new StoredAccessKeys(configured, false, true), null);
        joining.handle(new ControlEvent.SeedsResolved(List.of(address(1))));
        return joining;
    }

    /** Starts a node without a list of members, which founds a cluster of its own. */
    public Process startAlone(int number) {
        lone = node(number);
        return start(number);
    }

    /** Starts a second process with a member's id, at another address. */
    public Process startElsewhere(int number, Setup setup) {
        return startAt(number, "127.0.0.1:" + (8000 + number), setup, null);
    }

    /** Starts a copy of a member's machine. It advertises the member's address, which still leads to the member. */
    Process startCopy(int number) {
        Process member = at(number);
        Process copy = startAt(number, member.address, Setup.USUAL, member.savedTopology);
        byAddress.put(member.address, member);
        return copy;
    }

    public Process at(int number) {
        return byAddress.get(address(number));
    }

    public void kill(int number) {
        at(number).dead = true;
    }

    public void cut(int from, int to) {
        cut.add(node(from) + ">" + node(to));
    }

    /** Cuts the node off from all others. */
    void isolate(int number) {
        for (int other = 1; other <= size; other++) {
            cut(number, other);
            cut(other, number);
        }
    }

    public void healLinks() {
        cut.clear();
    }

    public List<Process> running() {
        return processes.stream().filter(p -> !p.dead).toList();
    }

    public Now now() {
        return new Now(millis * 1_000_000, EPOCH_MILLIS + millis);
    }

    public void run(long forMillis) {
        for (long end = millis + forMillis; millis < end; millis += TICK_MILLIS) {
            List<Delivery> due =
                    network.stream().filter(m -> m.atMillis() <= millis).toList();
            network.removeAll(due);
            due.forEach(m -> m.to().inbox.add(m.event()));
            for (Process process : List.copyOf(processes)) {
                if (!process.paused && !process.dead) {
                    while (!process.inbox.isEmpty()) {
                        process.handle(process.inbox.removeFirst());
                    }
                    process.handle(new ControlEvent.Tick());
                }
            }
        }
    }

    private void carryOut(Process process, ControlEffect effect) {
        switch (effect) {
            case ControlEffect.Send send -> send(process, send.to(), send.message());
            case ControlEffect.Contact contact -> contact(process, contact);
            case ControlEffect.SaveEpochs write
            when process.isDiskFull -> deliver(process, new ControlEvent.EpochsSaved(false, false));
            case ControlEffect.SaveEpochs write -> {
                epochsOnDisk.put(process.id, write.epochs());
                deliver(process, new ControlEvent.EpochsSaved(write.witness() != null || write.isWiped(), true));
            }
            case ControlEffect.SaveAttempt write ->
                attemptsOnDisk.put(process.id, write.attempt().encode());
            case ControlEffect.SettleActor ignored -> {}
            case ControlEffect.Followed followed -> throw new AssertionError("these nodes follow no size");
            case ControlEffect.ChangeRing change -> deliver(process, new ControlEvent.Administer(0, change.command()));
            case ControlEffect.Stop stop -> {
                process.stops.add(stop.reason());
                process.dead = true;
            }
            case ControlEffect.PublishBuckets buckets -> {
                process.published = buckets.buckets();
                network.add(new Delivery(
                        millis + DISK_MILLIS,
                        process,
                        new ControlEvent.BucketsSaved(
                                buckets.version(), !process.isDiskFull && !process.refusesBuckets)));
            }
            case ControlEffect.PublishAccessKeys keys -> {
                process.accessKeys = keys.accessKeys();
                network.add(new Delivery(
                        millis + DISK_MILLIS, process, new ControlEvent.AccessKeysSaved(keys.accessKeys())));
            }
            case ControlEffect.AccessKeysCompared compared -> {}
            case ControlEffect.PublishPeers peers -> process.peers = peers.bridges();
            case ControlEffect.PublishView view ->
                deliver(
                        process,
                        new ControlEvent.LoopCaughtUp(0, view.view().topology().epoch()));
            case ControlEffect.PersistTopology keep
            when process.isDiskFull ->
                deliver(process, new ControlEvent.TopologyPersisted(keep.sequence(), "the disk is full"));
            case ControlEffect.PersistTopology keep -> {
                process.savedTopology = keep.topology();
                deliver(process, new ControlEvent.TopologyPersisted(keep.sequence(), ""));
            }
            case ControlEffect.BucketSet set -> {}
            case ControlEffect.Administered administered -> {}
            case ControlEffect.Observed observed -> {}
        }
    }

    private void contact(Process from, ControlEffect.Contact contact) {
        Process target = byAddress.get(contact.address());
        if (target != null && !target.dead && !cut.contains(from.id + ">" + target.id)) {
            transmit(from, target, contact.message());
        }
    }

    private void send(Process from, NodeId to, Message message) {
        // The previous release has no such message.
        boolean isUnknown = message instanceof Message.VersionReport && from.runsPreviousRelease;
        if (isUnknown || cut.contains(from.id + ">" + to)) {
            return;
        }
        String address = from.peers.get(to);
        Process target = address == null ? null : byAddress.get(address);
        if (target == null || target.dead) {
            deliver(from, new ControlEvent.Undeliverable(to, (Message.Control) message));
        } else {
            transmit(from, target, message);
        }
        if (message instanceof Message.Refusal && refusalsComeBack) {
            processes.stream()
                    .filter(p -> p.id.equals(to) && p != target && !p.dead)
                    .forEach(p -> deliver(p, new ControlEvent.Received(from.id, (Message.Control) message)));
        }
    }

    private void transmit(Process from, Process to, Message message) {
        if (!to.runsPreviousRelease
                || VersionedCodec.encode(message, from.plane.view().version()).array()[0] < MessageCodec.FORMAT) {
            deliver(to, new ControlEvent.Received(from.id, (Message.Control) message));
        }
    }

    private void deliver(Process to, ControlEvent event) {
        network.add(new Delivery(millis + 1 + random.nextInt(slowestMillis), to, event));
    }
}
