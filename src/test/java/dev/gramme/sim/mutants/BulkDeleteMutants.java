package dev.gramme.sim.mutants;

import dev.gramme.model.request.Actions;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.sim.clients.ForwardingClient;
import dev.gramme.sim.cluster.Tampering;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Mutants whose background deletes remove later writes, or go on when they are cancelled. */
final class BulkDeleteMutants {
    private BulkDeleteMutants() {}

    /** Gives all statuses of a delete the same idempotency key. */
    static final class NamesAllRecordsAlike implements Tampering {
        @Override
        public LocalClient deletes(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    String name = command.action().idempotencyKey().text();
                    Bytes changed = Bytes.utf8(name.substring(0, name.indexOf('/') + 1));
                    boolean isRecord = command.key().equals(BackgroundDeletes.STATUSES);
                    client.put(isRecord ? withIdempotencyKey(command, changed) : command, then);
                }
            };
        }

        private static PutCommand withIdempotencyKey(PutCommand command, Bytes key) {
            return new PutCommand(
                    command.key(),
                    command.seen(),
                    command.seenTime(),
                    Actions.withIdempotencyKey(command.action(), key),
                    command.options());
        }
    }

    /** Says that a delete is cancelled, and writes nothing about it. */
    static final class ForgetsCancellations implements Tampering {
        @Override
        public LocalClient deletes(LocalClient client) {
            return new ForwardingClient(client) {
                private boolean isCancelling;

                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    boolean isRecord = command.key().equals(BackgroundDeletes.STATUSES);
                    boolean isLasting = !isRecord && !Actions.isDelete(command);
                    if (isLasting || (isRecord && isCancelling)) {
                        isCancelling = isLasting;
                        Dot dot = new Dot(1, 1);
                        PutOutcome pretended =
                                new PutOutcome.Written(dot, 1, CausalContext.of(dot), new NodeId("n1"), 2, 0, 1, 0);
                        client.after(1, now -> then.accept(pretended, now));
                    } else {
                        client.put(command, then);
                    }
                }
            };
        }
    }

    /** The last dots of the members include dots that they have not given yet. */
    static final class CountsLaterDots implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream().map(CountsLaterDots::changed).toList();
        }

        private static Effect changed(Effect effect) {
            if (!(effect instanceof DataEffect.Answer(long request, ListOutcome.Dots dots))) {
                return effect;
            }
            CausalContext last = dots.last();
            long[] actors =
                    IntStream.range(0, last.size()).mapToLong(last::actor).toArray();
            long[] counters = new long[actors.length];
            Arrays.fill(counters, Long.MAX_VALUE);
            return new DataEffect.Answer(
                    request, new ListOutcome.Dots(CausalContext.of(actors, counters), dots.isComplete()));
        }
    }
}
