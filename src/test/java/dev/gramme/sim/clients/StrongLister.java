package dev.gramme.sim.clients;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.NodeProcess;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.StrongOperation;

/** Lists a page of the strong bucket for a {@link StrongClient}. */
final class StrongLister {
    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final String name;
    private int pages;

    StrongLister(SimCluster cluster, String client) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.name = client + " pages";
        this.random = cluster.random().fork(name);
    }

    /** Whether the client's next read is a listing. */
    boolean takesTurn() {
        return random.chance(0.4);
    }

    void list(NodeProcess process, Key key, RequestOptions options, long patienceNanos, Runnable then) {
        StrongOperation read = new StrongOperation(
                name + "-" + ++pages, StrongOperation.Kind.READ, StrongOperation.Condition.NONE, timeline.nowNanos());
        cluster.history().add(key, read);
        KeyRange range = Lister.keys(key.bucket(), Bytes.EMPTY, cluster).from(key.fullName());
        ListCommand command = new ListCommand.Keys(cluster.partitionOf(key), range, 1 + random.below(3), true, options);
        read.sent();
        new ReplyOrTimeout<ListOutcome>(timeline, patienceNanos, outcome -> {
                    if (outcome instanceof ListOutcome.Keys page
                            && !page.entries().isEmpty()
                            && page.entries().getFirst().name().equals(key.fullName())) {
                        Version version = StrongKeyMachine.versionOf(
                                page.entries().getFirst().value().visible());
                        read.answered(
                                StrongOperation.Result.DONE,
                                StrongClient.namesIn(version.content()),
                                timeline.nowNanos());
                    } else {
                        read.answered(StrongOperation.Result.FAILED, null, timeline.nowNanos());
                    }
                    then.run();
                })
                .run(reply -> process.list(command, reply));
    }
}
