package dev.gramme.sim.queries;

import dev.gramme.http.listing.Readings;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Refusal;
import dev.gramme.protocol.paging.Reading;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.engine.Timeline;
import io.smallrye.mutiny.Uni;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries out readings at a simulated node, as its HTTP front end does. */
public final class NodeReadings {
    private NodeReadings() {}

    /**
     * Calls neither function if the node crashes. An exception that no client should see ends the simulation.
     *
     * @param refused runs if the node answers with an error that clients retry
     */
    public static <T> void run(
            Reading<T> reading, NodeProcess process, Timeline timeline, Consumer<T> done, Runnable refused) {
        run(reading, process, timeline, (key, outcome) -> {}, done, refused);
    }

    /** @param got is told the outcome of each get, from which the front end marks its response as unconfirmed */
    static <T> void run(
            Reading<T> reading,
            NodeProcess process,
            Timeline timeline,
            BiConsumer<Key, GetOutcome> got,
            Consumer<T> done,
            Runnable refused) {
        Readings readings = new Readings(
                get -> Uni.createFrom()
                        .<GetOutcome>emitter(reply -> process.get(get, reply::complete))
                        .invoke(outcome -> got.accept(get.key(), outcome)),
                list -> Uni.createFrom().emitter(reply -> process.list(list, reply::complete)));
        // Mutiny would swallow what a subscriber throws, so both continue in an event of their own.
        readings.run(reading)
                .subscribe()
                .with(
                        result -> timeline.after(0, () -> done.accept(result)),
                        thrown -> timeline.after(0, () -> {
                            if (!(thrown instanceof ProblemException
                                    || (thrown instanceof Refusal refusal && refusal.failure() != null))) {
                                throw new IllegalStateException("a page failed with " + thrown, thrown);
                            }
                            refused.run();
                        }));
    }
}
