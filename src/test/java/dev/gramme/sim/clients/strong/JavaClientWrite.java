package dev.gramme.sim.clients.strong;

import dev.gramme.client.Attempts;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.StrongOperation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write to a strong key as the Java client makes it. {@link Attempts} picks the nodes and the pauses, and the history
 * learns only its final outcome, so the checkers find a write that it reports as failed but that takes effect.
 *
 * @param serving the nodes that take connections now
 */
record JavaClientWrite(
        Timeline timeline,
        Randomness random,
        Supplier<List<NodeProcess>> serving,
        PutCommand command,
        Attempts attempts) {
    private static final double LOST_RESPONSE_SHARE = 0.2;
    private static final double OVERLOADED_SHARE = 0.4;

    void run(Consumer<StrongOperation.Result> then) {
        long timeoutNanos = attempts.patienceNanos(timeline.nowNanos());
        List<NodeProcess> nodes = serving.get();
        if (timeoutNanos == 0 || nodes.isEmpty()) {
            then.accept(result());
            return;
        }
        List<String> order = new ArrayList<>(
                nodes.stream().map(each -> each.node().toString()).toList());
        List<String> names = List.copyOf(order);
        Collections.rotate(order, random.below(order.size()));
        String node = attempts.node(order);
        Consumer<Boolean> next = isRetried -> {
            if (isRetried) {
                long pauseNanos = attempts.pauseNanos(names.size(), random.below(1000) / 1000.0);
                timeline.after(pauseNanos + Timeline.MILLI, () -> run(then));
            } else {
                then.accept(result());
            }
        };
        if (random.chance(OVERLOADED_SHARE)) {
            next.accept(attempts.ended(node, 503, "failed", 2 * Timeline.SECOND));
            return;
        }
        new ReplyOrTimeout<PutOutcome>(
                        timeline,
                        timeoutNanos,
                        outcome -> next.accept(ended(node, random.chance(LOST_RESPONSE_SHARE) ? null : outcome)))
                .run(reply -> nodes.get(names.indexOf(node)).put(command, reply));
    }

    private boolean ended(String node, @Nullable PutOutcome outcome) {
        return switch (outcome) {
            case null -> attempts.ended(node, Attempts.LOST, "", 0);
            case PutOutcome.Written written -> attempts.ended(node, 204, "", 0);
            case PutOutcome.Indeterminate unknown -> attempts.ended(node, 503, "indeterminate", Timeline.SECOND);
            case PutOutcome.Failed failed ->
                attempts.ended(
                        node, failed.failure() == Failure.CONDITION_FAILED ? 412 : 503, "failed", Timeline.SECOND);
        };
    }

    private StrongOperation.Result result() {
        return switch (attempts.outcome(() -> true)) {
            case DONE -> StrongOperation.Result.DONE;
            case CONDITION_FAILED -> StrongOperation.Result.REFUSED;
            case FAILED -> StrongOperation.Result.FAILED;
            case UNKNOWN -> StrongOperation.Result.UNKNOWN;
        };
    }
}
