package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.WriteWaiters;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.replica.AllComplete;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.filetransfer.FileTransfers;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.protocol.replica.NoFileTransfers;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.testing.generators.StatePages;
import dev.gramme.testing.generators.TestBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Two owners of all partitions, in memory, with real trees and encoded messages between them. The first one begins
 * every exchange that a test asks for.
 */
public final class TwoOwners {
    public static final int PARTITIONS = 4;
    static final int TICK_MILLIS = 5;

    record Flight(Owner from, Owner to, Message message) {}

    /** One owner: its states, and both sides of exchanges about them. */
    public final class Owner implements OwnedStates, PartialEffects, MerkleTrees {
        final NodeId id;
        public final KeptTrees trees;
        public final List<ExchangeReport> exchanged = new ArrayList<>();
        final List<MetricEvent> metricEvents = new ArrayList<>();
        private final List<Mutation> toApply = new ArrayList<>();
        private final List<WriteId> toPersist = new ArrayList<>();
        private final WriteWaiters writeWaiters = new WriteWaiters();
        private final PendingRequests requests = new PendingRequests();
        final ExchangeInitiator exchangeInitiator;
        final ExchangeResponder serving;
        public boolean writable = true;
        public boolean unreadable;

        boolean areStatesUnreadable;

        /** Admits the exchanges that this owner begins. */
        public final TestBudget exchangeGate = new TestBudget();
        /** Admits the answers of this owner. */
        public final TestBudget answerGate = new TestBudget();
        /** The number of steps until the trees are built. */
        public int unbuilt;
        /** The partition whose tree can't be built. */
        int unbuildable = -1;

        public Ring ring;
        Liveness peerIs = Liveness.UP;
        public int requestsLeft;
        private ClusterView seen;
        private long lastId;

        Owner(String name, ExchangeLimits bounds) {
            this.id = new NodeId(name);
            this.ring = TwoOwners.this.ring;
            this.trees = new KeptTrees(ring.partitions());
            TreeBuildQueue toBuild = new TreeBuildQueue(this, exchangeGate);
            this.exchangeInitiator = new ExchangeInitiator(
                    id,
                    LoopPartitions.ALL,
                    bounds,
                    this,
                    this,
                    toBuild,
                    new AllComplete(),
                    new FileTransfers(id, new WithoutFiles(), 1, requests, () -> {}, partition -> {}),
                    requests,
                    exchangeGate);
            this.serving = new ExchangeResponder(id, this, this, exchangeInitiator, toBuild, answerGate);
            this.seen = Views.of(ring, new TreeMap<>());
        }

        public void put(String key, long actor, long counter, String value) {
            put(Key.of("b", key), actor, counter, value);
        }

        public void put(Key key, long actor, long counter, String value) {
            Dot dot = new Dot(actor, counter);
            Content content = Content.value(Bytes.utf8(value), "text/plain");
            merge(key, new VersionSet(CausalContext.of(dot), List.of(new Version(dot, counter, content))));
        }

        void merge(Key key, VersionSet state) {
            int partition = ring.partitionOf(key);
            trees.set(partition, key, held(partition, key).mergeAndRemember(state));
        }

        public VersionSet stateOf(String key) {
            return held(ring.partitionOf(Key.of("b", key)), Key.of("b", key));
        }

        EventContext event() {
            SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
            liveness.put(id, Liveness.UP);
            liveness.put(other(this).id, peerIs);
            ClusterView now = Views.of(ring, liveness);
            seen = now.equals(seen) ? seen : now;
            return new EventContext(NoPurges.cluster(seen), new Now(nanos, nanos / 1_000_000), this);
        }

        @Override
        public @Nullable VersionSet ownState(int partition, Key key) {
            return areStatesUnreadable ? null : held(partition, key);
        }

        private VersionSet held(int partition, Key key) {
            return trees.states(partition).getOrDefault(key, VersionSet.EMPTY);
        }

        @Override
        public @Nullable Page page(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
            if (unreadable) {
                return null;
            }
            ReplicaStore.Page page =
                    StatePages.scan(trees.states(partition), after, until, maxBytes, ReplicaStore.LEAST_ENTRY_BYTES);
            return new Page(
                    page.entries().stream()
                            .map(e -> new Message.KeyState(e.key(), StateDigest.of(e.state()), e.state()))
                            .toList(),
                    page.complete());
        }

        @Override
        public List<WriteId> merge(int partition, List<Message.KeyState> entries, EventContext event) {
            List<Mutation> mutations = new ArrayList<>();
            for (Message.KeyState entry : entries) {
                VersionSet own = held(partition, entry.key());
                mutations.add(new Mutation.SetState(partition, entry.key(), own.mergeAndRemember(entry.state())));
            }
            return List.of(event.out().persist(mutations));
        }

        @Override
        public boolean isWritable() {
            return writable;
        }

        @Override
        public void exchangeEnded(ExchangeReport ended, int stillAsked) {
            exchanged.add(ended);
            requestsLeft = stillAsked;
        }

        @Override
        public void purgeRoundEnded(PurgeReport purgeReport) {
            throw new IllegalStateException("exchanges purge nothing: " + purgeReport);
        }

        @Override
        public void send(NodeId to, Message message) {
            carry(new Flight(this, other(this), message));
        }

        @Override
        public WriteId persist(List<Mutation> mutations) {
            toApply.addAll(mutations);
            toPersist.add(new WriteId(++lastId));
            return toPersist.getLast();
        }

        @Override
        public void await(WriteId writeId, WriteWaiter waiter) {
            writeWaiters.add(writeId, waiter);
        }

        @Override
        public void count(MetricEvent metricEvent) {
            metricEvents.add(metricEvent);
        }

        @Override
        public void versionAltered(Key key) {
            throw new IllegalStateException("this owner reports no altered versions");
        }

        @Override
        public long nextId(RequestOrigin origin) {
            return ++lastId;
        }

        private void eventIsOver() {
            toApply.forEach(m -> {
                Mutation.SetState set = (Mutation.SetState) m;
                trees.set(set.partition(), set.key(), set.state());
            });
            toApply.clear();
            List<WriteId> writeIds = List.copyOf(toPersist);
            toPersist.clear();
            writeIds.forEach(writeId -> {
                writeWaiters.persisted(writeId, event());
                eventIsOver();
            });
        }

        private void receive(Owner from, Message message) {
            switch (message) {
                case RepairRequest m -> serving.handle(from.id, m, event());
                case Message.KeyReply m -> requests.replied(from.id, m, event());
                case Message.ReplicaPut m -> {
                    merge(m.key(), m.state());
                    send(
                            from.id,
                            new Message.ReplicaPutReply(
                                    m.id(), writable ? ReplicaStatus.OK : ReplicaStatus.STORAGE_FULL));
                }
                default -> throw new IllegalStateException("not a message of an exchange: " + message);
            }
            eventIsOver();
        }

        public void undeliverable(Message.PartitionRequest request) {
            requests.undeliverable(other(this).id, request.id(), event());
            eventIsOver();
        }

        public void askNow(@Nullable String bucket) {
            exchangeInitiator.compareNow(bucket, event());
        }

        private void tick() {
            requests.tick(event());
            serving.tick(event());
            exchangeInitiator.tick(event());
            eventIsOver();
        }

        @Override
        public boolean isReady(int partition) {
            return unbuilt == 0 && partition != unbuildable;
        }

        @Override
        public Runnable prepareBuild(int partition) {
            if (partition == unbuildable) {
                throw new UnreadableException("broken by the test");
            }
            return () -> unbuilt--;
        }

        @Override
        public long root(int partition) {
            return readable().root(partition);
        }

        @Override
        public long[] children(int partition, int level, int index) {
            return readable().children(partition, level, index);
        }

        @Override
        public Message.Leaf keys(int partition, int leaf, @Nullable Key after, int maxEntries) {
            return readable().keys(partition, leaf, after, maxEntries);
        }

        private MerkleTrees readable() {
            if (unreadable) {
                throw new UnreadableException("broken by the test");
            }
            return trees;
        }
    }

    private final Ring ring;
    public final Owner a;
    public final Owner b;
    public final List<Message> sent = new ArrayList<>();
    public Predicate<Message> isLost = m -> false;
    public Predicate<Message> isDuplicated = m -> false;
    /** Runs before a message is delivered. If it returns true, the message is dropped. */
    public Predicate<Message> dropBeforeDelivery = m -> false;

    public long bytes;
    boolean keepsMessages = true;
    private final ArrayDeque<Flight> queue = new ArrayDeque<>();
    private long nanos = Long.MAX_VALUE - 3_000_000_000L;

    public TwoOwners() {
        this(new ExchangeLimits(4, 3_600_000));
    }

    public TwoOwners(ExchangeLimits bounds) {
        this(bounds, PARTITIONS);
    }

    TwoOwners(ExchangeLimits bounds, int partitions) {
        RingMember first = new RingMember(new NodeId("a"), "z", 100);
        this.ring = Claim.first(partitions, 2, List.of(first, new RingMember(new NodeId("b"), "z", 100)));
        this.a = new Owner("a", bounds);
        this.b = new Owner("b", bounds);
    }

    private Owner other(Owner owner) {
        return owner == a ? b : a;
    }

    private void carry(Flight flight) {
        if (keepsMessages) {
            sent.add(flight.message());
        }
        bytes += MessageCodec.encode(flight.message()).size();
        if (!isLost.test(flight.message())) {
            queue.add(flight);
            if (isDuplicated.test(flight.message())) {
                queue.add(flight);
            }
        }
    }

    /** Delivers earlier messages once more. */
    public void redeliver(List<Message> messages) {
        for (Message message : messages) {
            boolean toA = message instanceof Message.KeyReply;
            queue.add(new Flight(toA ? b : a, toA ? a : b, message));
        }
        deliver();
    }

    private void deliver() {
        while (!queue.isEmpty()) {
            Flight flight = queue.remove();
            if (!dropBeforeDelivery.test(flight.message())) {
                flight.to().receive(flight.from(), flight.message());
            }
        }
    }

    public void pass(long millis) {
        for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
            nanos += TICK_MILLIS * 1_000_000L;
            a.tick();
            b.tick();
            deliver();
        }
    }

    /** Makes {@link #a} compare everything with {@link #b} now. */
    public List<ExchangeReport> compare() {
        a.exchanged.clear();
        a.askNow(null);
        pass(1_000);
        return List.copyOf(a.exchanged);
    }

    public boolean areEqual() {
        for (int p = 0; p < ring.partitions(); p++) {
            if (a.root(p) != b.root(p) || !a.trees.states(p).equals(b.trees.states(p))) {
                return false;
            }
        }
        return true;
    }

    public <T extends Message> List<T> sent(Class<T> type) {
        return sent.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private static final class WithoutFiles implements FileTransfers.Receiver {
        @Override
        public FileTransferStore fileTransfers() {
            return new NoFileTransfers();
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public FileTransferStore.Filter plainStates(long wallMillis) {
            return (key, state) -> false;
        }
    }
}
