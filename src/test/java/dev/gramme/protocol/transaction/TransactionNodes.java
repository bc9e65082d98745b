package dev.gramme.protocol.transaction;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The transactions of five nodes, over one replica of each key. */
final class TransactionNodes {
    static final int ROUND_MILLIS = 10;

    final List<PutCommand> commands = new ArrayList<>();
    final List<MetricEvent> events = new ArrayList<>();
    ToLongFunction<PutCommand> delayMillis = command -> ROUND_MILLIS;
    Predicate<PutCommand> fails = command -> false;
    Predicate<Key> isUnreadable = key -> false;

    /** Answers the commands that are not lost. A test can refuse them here, or apply them and report otherwise. */
    Function<PutCommand, PutOutcome> proposer = this::apply;

    ClusterView view = FiveNodes.without().view();
    long shownBytes;
    boolean losesHeartbeats;
    Now.Trust trust = Now.Trust.CONFIRMED;
    long clockDoubtMillis;

    private final Timeline timeline = new Timeline();
    private final Map<NodeId, Member> members = new TreeMap<>();
    private final Map<Key, VersionSet> states = new TreeMap<>();
    private final Map<NodeId, Catalogue> catalogues = new TreeMap<>();
    private long dots;

    TransactionNodes() {
        view.liveness().keySet().forEach(id -> members.put(id, new Member(id)));
    }

    /** Returns the list to which the answer will be added. */
    List<Transaction.Outcome> run(int node, Transaction transaction) {
        List<Transaction.Outcome> answers = new ArrayList<>();
        at(node).run(transaction, members.get(new NodeId("n" + node)).buckets(), answers::add);
        return answers;
    }

    Transactions at(int node) {
        return members.get(new NodeId("n" + node)).transactions;
    }

    /** Makes this the only bucket with properties that the nodes know. */
    void tell(BucketProperties bucket, int... nodes) {
        IntStream.of(nodes).forEach(node -> catalogues.put(new NodeId("n" + node), Catalogue.EMPTY.with(bucket)));
    }

    void crash(int node) {
        members.get(new NodeId("n" + node)).isUp = false;
        SortedMap<NodeId, Liveness> noticed = new TreeMap<>(view.liveness());
        noticed.put(new NodeId("n" + node), Liveness.DOWN);
        timeline.after(
                Timeline.SECOND, () -> view = Views.of(view.topology(), noticed, new TreeSet<>(), new TreeMap<>()));
    }

    void pass(int millis) {
        timeline.runUntil(timeline.nowNanos() + millis * Timeline.MILLI);
    }

    long millis() {
        return timeline.nowNanos() / Timeline.MILLI;
    }

    List<Key> unfinished() {
        return states.keySet().stream().filter(key -> lockAt(key) != null).toList();
    }

    private @Nullable KeyLock lockAt(Key key) {
        return Sweep.unfinished(key, states.getOrDefault(key, VersionSet.EMPTY));
    }

    PutOutcome apply(KeyCommand command) {
        Key key = command.key();
        KeyLock before = lockAt(key);
        StrongKeyMachine decision = new StrongKeyMachine(
                states.getOrDefault(key, VersionSet.EMPTY),
                BucketProperties.defaults(key.bucket(), 1),
                new NodeId("n1"),
                2,
                () -> new Dot(7, ++dots),
                RetryWindow.DEFAULT,
                millis());
        PutOutcome outcome = decision.carryOut(command);
        states.put(key, decision.proposal(Ballot.NONE));
        if (lockAt(key) instanceof KeyLock lock && !lock.equals(before)) {
            timeline.after(Sweep.TIMEOUT_MILLIS * Timeline.MILLI, () -> sweep(key, lock));
        }
        if (outcome instanceof PutOutcome.Written written && written.returnedValue() != null) {
            shownBytes += written.returnedValue().value().size();
        }
        return outcome;
    }

    private void sweep(Key key, KeyLock lock) {
        if (lock.equals(lockAt(key))) {
            List<NodeId> owners = view.ring().owners(view.ring().partitionOf(key));
            owners.stream()
                    .map(members::get)
                    .forEach(owner -> owner.after(0, now -> owner.transactions.settle(key, lock)));
            timeline.after(Timeline.SECOND, () -> sweep(key, lock));
        }
    }

    private final class Member implements LocalClient, Transactions.Node {
        final NodeId id;
        final Transactions transactions;
        boolean isUp = true;

        Member(NodeId id) {
            this.id = id;
            this.transactions = new Transactions(id, 1, this, this, ByteBudget.BASE_HEAP_BYTES);
        }

        @Override
        public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
            commands.add(command);
            int millis = (int) delayMillis.applyAsLong(command);
            int timeout = command.options().timeoutMillis();
            boolean isLost = millis > timeout || fails.test(command);
            after(
                    Math.min(millis, timeout),
                    now -> then.accept(
                            isLost ? new PutOutcome.Indeterminate(1, 2, "lost") : proposer.apply(command), now));
        }

        @Override
        public void after(int millis, Consumer<Now> then) {
            timeline.after(millis * Timeline.MILLI, () -> {
                if (isUp) {
                    then.accept(now());
                }
            });
        }

        @Override
        public void send(NodeId to, TransactionMessage message) {
            if (losesHeartbeats && message instanceof TransactionMessage.Working) {
                return;
            }
            members.get(to).after(1, now -> members.get(to).transactions.received(id, message));
        }

        @Override
        public Catalogue buckets() {
            return catalogues.getOrDefault(id, Catalogue.EMPTY);
        }

        @Override
        public ClusterView view() {
            return view;
        }

        @Override
        public Now now() {
            return new Now(timeline.nowNanos(), millis(), millis() + clockDoubtMillis, trust);
        }

        @Override
        public void count(MetricEvent event) {
            events.add(event);
        }

        @Override
        public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
            after(
                    ROUND_MILLIS,
                    now -> then.accept(
                            isUnreadable.test(command.key())
                                    ? new GetOutcome.Failed(Failure.UNAVAILABLE, "no majority")
                                    : ((PutOutcome.Written) apply(command)).asRead(),
                            now));
        }

        @Override
        public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
            throw new AssertionError(command);
        }
    }
}
