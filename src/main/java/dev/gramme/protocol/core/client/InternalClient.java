package dev.gramme.protocol.core.client;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Sends the requests of a node's own work: transactions, streams, background deletes and the upkeep of DynamoDB tables.
 * It wraps a {@link LocalClient}, whose callbacks run one at a time and after the call has returned. It adds rules that
 * keep the retries of such work from overloading a slow cluster further:
 *
 * <ul>
 *   <li>The timeout of a write grows with its size, so a slow transfer is finished and not begun again.
 *   <li>A retry begins only after its predecessor has ended and a pause has passed, and never after the deadline.
 *   <li>Requests for many keys go through {@link FanOut}, which bounds the bytes in flight.
 * </ul>
 */
public final class InternalClient {
    /** 2 Mbit/s. A value crosses two links in turn, and shares them with others. */
    private static final int SLOWEST_BYTES_PER_MILLI = 250;

    private final LocalClient client;

    public InternalClient(LocalClient client) {
        this.client = client;
    }

    public void after(int millis, Consumer<Now> then) {
        client.after(millis, then);
    }

    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        client.get(command, then);
    }

    /** Repeats a read after the failures for which the policy would repeat a write. */
    public void get(GetCommand command, RetryPolicy policy, Now now, BiConsumer<GetOutcome, Now> then) {
        sendGet(command, new Retries(policy, command.options().timeoutMillis(), now), now, then);
    }

    private void sendGet(GetCommand command, Retries retries, Now now, BiConsumer<GetOutcome, Now> then) {
        client.get(command.withOptions(command.options().withTimeoutMillis(retries.leftMillis(now))), (outcome, at) -> {
            if (outcome instanceof GetOutcome.Failed failed) {
                retries.ended(
                        new PutOutcome.Failed(failed.failure(), failed.detail()),
                        at,
                        later -> sendGet(command, retries, later, then),
                        later -> then.accept(outcome, later));
            } else {
                then.accept(outcome, at);
            }
        });
    }

    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        client.list(command, then);
    }

    /** @param command with the timeout that a small value would need */
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        client.put(command.withTimeoutMillis(timeoutMillis(command)), then);
    }

    /**
     * Repeats a write as the policy says. All attempts share one deadline.
     *
     * @param then receives the outcome of the last attempt. If the policy retries indeterminate writes, an earlier
     *     attempt may have acted although the last one failed
     */
    public void put(PutCommand command, RetryPolicy policy, Now now, BiConsumer<PutOutcome, Now> then) {
        sendPut(command, new Retries(policy, timeoutMillis(command), now), now, then);
    }

    private void sendPut(PutCommand command, Retries retries, Now now, BiConsumer<PutOutcome, Now> then) {
        client.put(
                command.withTimeoutMillis(retries.leftMillis(now)),
                (outcome, at) -> retries.ended(
                        outcome,
                        at,
                        later -> sendPut(command, retries, later, then),
                        later -> then.accept(outcome, later)));
    }

    /** Returns the size of the value or change that a command carries. */
    public static int sizeBytes(Action action) {
        return CommandCodec.contentOf(action).value().size();
    }

    private static int timeoutMillis(PutCommand command) {
        int transferMillis = sizeBytes(command.action()) / SLOWEST_BYTES_PER_MILLI;
        return Math.min(command.options().timeoutMillis() + transferMillis, RequestOptions.MAX_TIMEOUT_MILLIS);
    }

    private final class Retries {
        private final RetryPolicy policy;
        private final Backoff backoff;
        private final long deadlineNanos;
        private int retries;

        Retries(RetryPolicy policy, int timeoutMillis, Now now) {
            this.policy = policy;
            this.backoff = new Backoff(policy.firstPauseMillis(), policy.maxPauseMillis());
            this.deadlineNanos = now.nanos() + timeoutMillis * EventContext.NANOS_PER_MILLI;
        }

        void ended(PutOutcome outcome, Now now, Consumer<Now> retry, Consumer<Now> answer) {
            long pauseMillis = backoff.nextMillis();
            if (!policy.isRetried().test(outcome) || retries == policy.maxRetries() || pauseMillis >= leftMillis(now)) {
                answer.accept(now);
                return;
            }
            retries++;
            // The timer may fire late, and leave no time for the retry after all.
            client.after((int) pauseMillis, later -> (leftMillis(later) > 0 ? retry : answer).accept(later));
        }

        int leftMillis(Now now) {
            return (int) ((deadlineNanos - now.nanos()) / EventContext.NANOS_PER_MILLI);
        }
    }
}
