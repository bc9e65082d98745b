package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The receiver of a put's outcome. It lets an operation answer without knowing where the put came from. */
public sealed interface ReplyTarget {
    void answer(PutOutcome outcome, EventContext event);

    /** Says that the put is advancing, to a peer that would otherwise turn to another coordinator. */
    default void progressed(EventContext event) {}

    /**
     * Whether the receiver may read other keys as soon as it has the answer, as a listing does. The data loop asks this
     * to predict whether handling a reply may block on the disk.
     */
    default boolean getsOthersNext() {
        return false;
    }

    /** A client of this node. */
    record Client(long request) implements ReplyTarget {
        @Override
        public void answer(PutOutcome outcome, EventContext event) {
            event.out().putDone(request, outcome);
        }
    }

    /** An internal caller on the same data loop. */
    record Local(Consumer<PutOutcome> then) implements ReplyTarget {
        @Override
        public void answer(PutOutcome outcome, EventContext event) {
            then.accept(outcome);
        }
    }

    /** An operation on the same data loop that has also forwarded the put, and chooses among the outcomes. */
    record Forwarder(BiConsumer<PutOutcome, EventContext> then) implements ReplyTarget {
        @Override
        public void answer(PutOutcome outcome, EventContext event) {
            then.accept(outcome, event);
        }
    }

    /**
     * A node that has forwarded its client's put.
     *
     * @param offerEndMillis the time of day from which this node must decline the put, because its sender may have
     *     hedged it (see {@code Offers}); 0 if there is no such time
     */
    record Peer(NodeId node, long id, long offerEndMillis) implements ReplyTarget {
        public boolean isOffer() {
            return offerEndMillis != 0;
        }

        public boolean hasOfferEnded(long wallMillis) {
            return isOffer() && wallMillis >= offerEndMillis;
        }

        public void decline(boolean isSlow, boolean mayHaveActed, EventContext event) {
            event.out().count(MetricEvent.PUT_DECLINED);
            event.out().send(node, new Message.Declined(id, isSlow, mayHaveActed));
        }

        @Override
        public void answer(PutOutcome outcome, EventContext event) {
            event.out().send(node, new Message.CoordinatePutReply(id, outcome));
        }

        @Override
        public void progressed(EventContext event) {
            event.out().send(node, new Message.Progress(id));
        }
    }

    /**
     * The receivers of several changes of one document that were combined into one put ({@link SharedVersions}). All
     * get the same outcome.
     */
    record All(List<ReplyTarget> targets) implements ReplyTarget {
        @Override
        public void answer(PutOutcome outcome, EventContext event) {
            targets.forEach(target -> target.answer(outcome, event));
        }

        @Override
        public void progressed(EventContext event) {
            targets.forEach(target -> target.progressed(event));
        }
    }

    /**
     * The requester of a get of a strong key. Such a get may have to go to the key's proposer, and so is answered like
     * any other command. This converts that outcome into the outcome of a get.
     */
    record Reader(GetRequest.Requester requester) implements ReplyTarget {
        @Override
        public void answer(PutOutcome outcome, EventContext event) {
            GetOutcome read = switch (outcome) {
                case PutOutcome.Written written -> Objects.requireNonNull(written.asRead());
                case PutOutcome.Failed failed -> new GetOutcome.Failed(failed.failure(), failed.detail());
                // A read has no effect that could be in doubt, so it has simply failed.
                case PutOutcome.Indeterminate unknown ->
                    new GetOutcome.Failed(Failure.UNAVAILABLE, "too few owners of the key have answered");
            };
            requester.answer(read, event);
        }

        @Override
        public boolean getsOthersNext() {
            return requester.getsOthersNext();
        }
    }
}
