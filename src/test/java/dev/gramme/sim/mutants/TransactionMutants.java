package dev.gramme.sim.mutants;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.protocol.transaction.TransactionStatus;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Mutants that break the rules of transactions. */
public final class TransactionMutants {
    private TransactionMutants() {}

    /** Changes the commands that a node sends for transactions. */
    private abstract static class OfCommands implements Tampering {
        abstract void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then);

        @Override
        public LocalClient transactions(LocalClient client) {
            return new LocalClient() {
                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    OfCommands.this.put(client, command, then);
                }

                @Override
                public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
                    client.get(command, then);
                }

                @Override
                public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
                    client.list(command, then);
                }

                @Override
                public void after(int millis, Consumer<Now> then) {
                    client.after(millis, then);
                }
            };
        }
    }

    private static boolean writes(PutCommand command, TransactionStatus.State state) {
        return command.action() instanceof Action.Put(Content record)
                && !record.tombstone()
                && TransactionStatus.stateOf(record) == state;
    }

    static PutCommand with(PutCommand command, Action action) {
        return new PutCommand(
                command.key(), command.seen(), 0, action, command.options(), command.requestTime(), command.mode());
    }

    private static void pretend(LocalClient client, BiConsumer<PutOutcome, Now> then) {
        client.after(0, now -> then.accept(StrongKeyMachine.found(VersionSet.EMPTY, new NodeId("n1"), 2), now));
    }

    /** A value gets the time of its release, however long after the commit that is. */
    public static final class DatesValuesByRelease extends OfCommands {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            client.put(command.action() instanceof Action.Release ? command.withRequestTime(0, 0) : command, then);
        }
    }

    /** A coordinator commits although its attempt was aborted. */
    static final class CommitsWithoutCondition extends OfCommands {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            client.put(
                    writes(command, TransactionStatus.State.DECIDED) ? command.withMode(Preconditions.NONE) : command,
                    then);
        }
    }

    /** A transaction that writes nothing answers whether it was aborted or not. */
    static final class ReadsWithoutDeciding extends OfCommands {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            client.put(
                    writes(command, TransactionStatus.State.ENDED) ? command.withMode(Preconditions.NONE) : command,
                    then);
        }
    }

    /** A second attempt relies on the locks of the first. */
    static final class AdoptsLocks extends OfCommands {
        private record Taken(Dot attempt, PutOutcome outcome) {}

        private final Map<String, Taken> taken = new HashMap<>();

        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (!(command.action() instanceof Action.Lock lock)) {
                client.put(command, then);
                return;
            }
            String name = lock.transaction() + " " + command.key();
            Taken before = taken.get(name);
            if (before != null && !before.attempt.equals(lock.attempt())) {
                client.after(0, now -> then.accept(before.outcome, now));
                return;
            }
            client.put(command, (outcome, now) -> {
                if (outcome instanceof PutOutcome.Written) {
                    taken.put(name, new Taken(lock.attempt(), outcome));
                }
                then.accept(outcome, now);
            });
        }
    }

    /** A node drops the locks of a transaction although its abort has not happened. */
    static final class DropsLocksAfterLostAbort extends OfCommands {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.action() instanceof Action.Put(Content record) && record.tombstone()) {
                pretend(client, then);
            } else {
                client.put(command, then);
            }
        }
    }

    /** A transaction's status expires before its releases are certain. */
    static final class ExpiresDecidedRecords extends OfCommands {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            client.after(
                    0,
                    now -> client.put(
                            writes(command, TransactionStatus.State.DECIDED)
                                    ? with(command, command.action().withExpiry(now.wallMillis() + 500))
                                    : command,
                            then));
        }
    }

    /** A coordinator answers before its releases. */
    static final class AnswersBeforeReleases extends OfCommands {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.action() instanceof Action.Release) {
                pretend(client, then);
                client.after(20, now -> client.put(command, (outcome, at) -> {}));
            } else {
                client.put(command, then);
            }
        }
    }

    /** A release applies to the lock that its key has now. */
    static final class ReleasesAnyLock implements Tampering {
        private final Map<Key, Dot> locks = new HashMap<>();

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Persist persist
                        && persist.mutations().getFirst() instanceof Mutation.SetState set
                        && Register.of(set.state()).lock() != null) {
                    locks.put(set.key(), Register.of(set.state()).lock().dot());
                }
            }
            return effects;
        }

        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Put(long request, PutCommand command)
                            && command.action() instanceof Action.Release release
                    ? new DataEvent.Put(
                            request,
                            with(
                                    command,
                                    new Action.Release(
                                            locks.getOrDefault(command.key(), release.lock()), release.content())))
                    : event;
        }
    }

    private static ReplicaStore changingLocked(ReplicaStore store, UnaryOperator<VersionSet> change) {
        return new DelegatingStore.OfStates(store) {
            @Override
            public VersionSet read(int partition, Key key) {
                VersionSet state = super.read(partition, key);
                return Register.of(state).lock() == null ? state : change.apply(state);
            }
        };
    }

    private static VersionSet unlocked(VersionSet state) {
        Register register = Register.of(state);
        return new VersionSet(
                state.context(),
                state.siblings(),
                state.replaced(),
                new Register(register.accepted(), register.promised(), register.requests()));
    }

    /** A proposer sees no lock when a single write arrives. */
    static final class WritesPastLocks implements Tampering {
        private boolean isWriting;

        @Override
        public Event event(NodeId self, Event event) {
            isWriting = event instanceof DataEvent.Received(NodeId from, Message.CoordinatePut put)
                    && put.command() instanceof PutCommand command
                    && command.action() instanceof Action.Patch;
            return event;
        }

        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return changingLocked(store, state -> isWriting ? unlocked(state) : state);
        }
    }

    /** The lock of a key without a value is gone, as after a purge. */
    static final class PurgesLockedKeys implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return changingLocked(store, state -> state.values().isEmpty() ? unlocked(state) : state);
        }
    }

    /** A value expires under its lock. The clocks must agree. */
    static final class ExpiresLockedValues implements Tampering {
        private final Predicate<SimCluster> isActive;
        private @Nullable SimNode clock;

        ExpiresLockedValues(Predicate<SimCluster> isActive) {
            this.isActive = isActive;
        }

        @Override
        public void started(SimNode node) {
            clock = node;
        }

        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return changingLocked(store, state -> {
                Version held = StrongKeyMachine.versionOf(state);
                return isActive.test(clock.cluster())
                                && held.content().isExpired(clock.now().wallMillis())
                        ? new VersionSet(
                                state.context(),
                                List.of(new Version(held.dot(), held.time(), Content.delete())),
                                state.replaced(),
                                state.register())
                        : state;
            });
        }
    }

    /** No node looks after what a coordinator has left. */
    static final class NeverSweeps implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .filter(effect -> !(effect instanceof DataEffect.Overdue))
                    .toList();
        }
    }
}
