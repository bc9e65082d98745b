package dev.gramme.sim.mutants;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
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
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Mutants whose streams miss or repeat changes. */
final class ChangeMutants {
    private static final PutOutcome DONE =
            new PutOutcome.Written(new Dot(1, 1), 1, CausalContext.EMPTY, new NodeId("n1"), 1, 0, 1, 0);

    private ChangeMutants() {}

    private record Copy(NodeId node, Key key) {}

    private static Effect delivered(NodeId self, ShardMessage.Changed changed) {
        return new DataEffect.Send(self, new Message.ReplicaPutReply(changed.id(), ReplicaStatus.OK));
    }

    /** Takes some notices for delivered without sending them. */
    private abstract static class SkipsNotices implements Tampering {
        abstract void stored(Copy copy, VersionSet state, Event cause);

        abstract boolean sends(Copy copy, long request);

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> changed = new ArrayList<>();
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Persist persist) {
                    for (Mutation mutation : persist.mutations()) {
                        if (mutation instanceof Mutation.SetState set) {
                            stored(new Copy(self, set.key()), set.state(), cause);
                        }
                    }
                }
                changed.add(
                        effect instanceof DataEffect.Send(NodeId to, ShardMessage.Changed all, long deadline)
                                ? filtered(self, to, all)
                                : effect);
            }
            return changed;
        }

        private Effect filtered(NodeId self, NodeId to, ShardMessage.Changed all) {
            List<Key> keys = all.keys().stream()
                    .filter(key -> sends(new Copy(self, key), all.id()))
                    .toList();
            return keys.isEmpty()
                    ? delivered(self, all)
                    : new DataEffect.Send(to, new ShardMessage.Changed(all.id(), all.shard(), keys, all.sinceMillis()));
        }
    }

    /** Only the coordinator of a write tells the publisher. */
    static final class NotifiesOnlyAsCoordinator extends SkipsNotices {
        private final Set<Copy> coordinated = new HashSet<>();

        @Override
        void stored(Copy copy, VersionSet state, Event cause) {
            if (cause instanceof DataEvent.Put
                    || (cause instanceof DataEvent.Received(NodeId from, Message.CoordinatePut put))) {
                coordinated.add(copy);
            }
        }

        @Override
        boolean sends(Copy copy, long request) {
            return coordinated.contains(copy);
        }
    }

    /**
     * A notice is dropped if another owner has sent one for the same siblings. That matters only while a majority lacks
     * a write, so the network also loses the first message with each state.
     */
    static final class DropsEqualNotices extends SkipsNotices {
        private final Map<Copy, List<Version>> latest = new HashMap<>();
        private final Map<List<Version>, NodeId> firstSenders = new HashMap<>();
        private final Set<List<Object>> lost = new HashSet<>();

        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, Message.ReplicaPut put)
                            && Bucket.isAboutIndexes(put.key())
                            && lost.add(List.of(self, put.state().siblings()))
                    ? new DataEvent.Tick()
                    : event;
        }

        @Override
        void stored(Copy copy, VersionSet state, Event cause) {
            latest.put(copy, state.siblings());
        }

        @Override
        boolean sends(Copy copy, long request) {
            return firstSenders
                    .computeIfAbsent(latest.getOrDefault(copy, List.of()), first -> copy.node)
                    .equals(copy.node);
        }
    }

    /** The answer ends a notice although its key has changed again since it was sent. */
    static final class DropsNoticesAfterNewChanges extends SkipsNotices {
        private final Map<Copy, Long> inFlight = new HashMap<>();
        private final Set<Copy> overlooked = new HashSet<>();

        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.Received(NodeId from, Message.ReplicaPutReply reply)) {
                inFlight.values().removeIf(request -> request == reply.id());
            }
            return event;
        }

        @Override
        void stored(Copy copy, VersionSet state, Event cause) {
            if (inFlight.containsKey(copy)) {
                overlooked.add(copy);
            }
        }

        @Override
        boolean sends(Copy copy, long request) {
            inFlight.put(copy, request);
            return !overlooked.remove(copy);
        }
    }

    /** A notice ends when it is sent, and not at the answer. */
    static final class DropsNoticesWhenSent implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> all = new ArrayList<>(effects);
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Send(NodeId to, ShardMessage.Changed changed, long deadline)) {
                    all.add(delivered(self, changed));
                }
            }
            return all;
        }
    }

    /** Changes the requests of publishers and readers. */
    private abstract static class ChangesRequests implements Tampering {
        GetCommand get(GetCommand command) {
            return command;
        }

        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            client.put(command, then);
        }

        @Override
        public LocalClient changes(LocalClient client) {
            return new LocalClient() {
                @Override
                public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
                    client.get(ChangesRequests.this.get(command), then);
                }

                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    ChangesRequests.this.put(client, command, then);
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

    /** The reader's node gets a value from one owner. */
    static final class ReadsChangesFromOneOwner extends ChangesRequests {
        @Override
        GetCommand get(GetCommand command) {
            return new GetCommand(command.key(), RequestOptions.STRICT.withR(1).withTimeoutMillis(1_000));
        }
    }

    /** A publisher replaces the head, whichever page it has. */
    static final class OverwritesHeads extends ChangesRequests {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            client.put(command.withMode(Preconditions.NONE), then);
        }
    }

    /** Pages have no stamps, so a position is only a number. */
    static final class StampsNoPages extends ChangesRequests {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.action() instanceof Action.Put(Content page) && !page.tombstone()) {
                String type = page.contentType().replaceAll("(stamp|previous)=[0-9]+", "$1=0");
                Content plain = Content.value(page.value(), type).withIdempotencyKey(page.idempotencyKey());
                client.put(
                        new PutCommand(command.key(), command.seen(), 0, plain, command.options())
                                .withMode(command.mode()),
                        then);
            } else {
                client.put(command, then);
            }
        }
    }

    /** A shard is closed without waiting for the notices in the outboxes. */
    static final class ClosesShardsAtOnce implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return cause instanceof DataEvent.Received(NodeId from, ShardMessage.Flush flush)
                    ? List.of(
                            new DataEffect.Send(from, new ShardMessage.Flushed(flush.id(), flush.shard(), 0, 1, true)))
                    : effects;
        }
    }

    /** A publisher goes on from a head that has gone back, although a copy of a later page exists. */
    static final class OverlooksLostPages extends ChangesRequests {
        @Override
        GetCommand get(GetCommand command) {
            boolean isOfPublisher = StackWalker.getInstance()
                    .walk(frames -> frames.limit(8)
                            .anyMatch(frame -> frame.getMethodName().equals("lookForLostPages")));
            return isOfPublisher ? new GetCommand(Key.of(ChangeStream.PAGES, "none"), command.options()) : command;
        }
    }

    /** A publisher does not copy a page before it replaces it. */
    static final class CopiesNoPages extends ChangesRequests {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.key().bucket().equals(ChangeStream.PAGES)
                    && command.mode().equals(Preconditions.NONE)) {
                client.after(1, now -> then.accept(DONE, now));
            } else {
                client.put(command, then);
            }
        }
    }

    /** A publisher reads keys for the next page while the trims of the last one are still to come. */
    static final class ReadsBeforeTrimming extends ChangesRequests {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.action() instanceof Action.Trim trim && trim.last() != null) {
                client.after(1, now -> then.accept(DONE, now));
                client.after(100, now -> client.put(command, (outcome, at) -> {}));
            } else {
                client.put(command, then);
            }
        }
    }

    private static PutCommand trim(PutCommand like, Action.Trim trim) {
        return new PutCommand(like.key(), CausalContext.EMPTY, 0, trim, like.options()).withMode(Preconditions.NONE);
    }

    /** Reads the unsent changes of a key, and trims all of them. */
    private static void readAndTrim(LocalClient client, PutCommand like, BiConsumer<PutOutcome, Now> then) {
        client.put(trim(like, new Action.Trim(null)), (outcome, now) -> {
            List<ValueChange> found =
                    outcome instanceof PutOutcome.Written written && written.returnedValue() instanceof Content shown
                            ? UnsentChanges.Oldest.decode(shown.value()).changes()
                            : List.of();
            if (found.isEmpty()) {
                then.accept(outcome, now);
            } else {
                client.put(trim(like, new Action.Trim(found.getLast().id())), (any, at) -> then.accept(outcome, at));
            }
        });
    }

    /** A publisher trims changes as soon as it has read them, before the head has them. */
    static final class TrimsBeforePublishing extends ChangesRequests {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.action() instanceof Action.Trim trim && trim.last() == null) {
                readAndTrim(client, command, then);
            } else {
                client.put(command, then);
            }
        }
    }

    /** A trim also drops the changes that came after the page. */
    static final class TrimsAllChanges extends ChangesRequests {
        @Override
        void put(LocalClient client, PutCommand command, BiConsumer<PutOutcome, Now> then) {
            if (command.action() instanceof Action.Trim trim && trim.last() != null) {
                readAndTrim(client, command, then);
            } else {
                client.put(command, then);
            }
        }
    }

    /** A deleted key loses its unsent changes, as if its tombstone were purged at once. */
    static final class PurgesUnsentChanges implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfStates(store) {
                @Override
                public VersionSet read(int partition, Key key) {
                    VersionSet state = super.read(partition, key);
                    if (!UnsentChanges.areIn(state) || !state.values().isEmpty()) {
                        return state;
                    }
                    Register register = Objects.requireNonNull(state.register());
                    return new VersionSet(
                            state.context(),
                            state.siblings(),
                            state.replaced(),
                            new Register(register.accepted(), register.promised(), register.requests()));
                }
            };
        }
    }
}
