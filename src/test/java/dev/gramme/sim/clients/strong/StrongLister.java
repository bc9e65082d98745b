package dev.gramme.sim.clients.strong;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.clients.Lister;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.ListedPage;
import dev.gramme.sim.history.StrongPages;
import java.util.Set;
import java.util.function.BiConsumer;

/** Lists or surveys the strong bucket near a key, with or without values, and records that as {@link StrongPages}. */
final class StrongLister {
    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;

    StrongLister(SimCluster cluster, String client) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork(client + " pages");
    }

    /** Whether the client's next read is a listing. */
    boolean takesTurn() {
        return random.chance(0.4);
    }

    void list(NodeProcess process, Key key, RequestOptions options, long timeoutNanos, Runnable then) {
        ListCommand.Keys first = new ListCommand.Keys(
                cluster.partitionOf(key), rangeNear(key), 1 + random.below(3), random.chance(0.4), options);
        ListCommand command = !first.range().isOfOneKey() && random.chance(0.2)
                ? new ListCommand.Survey(first, Math.min(first.partition() + 4, cluster.partitions()))
                : first;
        long invokedNanos = timeline.nowNanos();
        BiConsumer<Integer, ListOutcome> record = (partition, page) -> StrongPages.record(
                new ListedPage(
                        cluster.history().nextListing(),
                        false,
                        partition,
                        cluster.partitions(),
                        first.range(),
                        process.node(),
                        cluster.scenario().replicas() / 2 + 1,
                        true,
                        invokedNanos,
                        timeline.nowNanos(),
                        (ListOutcome.Keys) page),
                StrongLister::namesIn,
                cluster.history());
        new ReplyOrTimeout<ListOutcome>(timeline, timeoutNanos, outcome -> {
                    if (outcome instanceof ListOutcome.Keys) {
                        record.accept(first.partition(), outcome);
                    } else if (outcome instanceof ListOutcome.Survey survey) {
                        survey.pages().forEach(record);
                    }
                    then.run();
                })
                .run(reply -> process.list(command, reply));
    }

    static Set<String> namesIn(GetOutcome.Read read) {
        return StrongClient.namesIn(StrongKeyMachine.versionOf(read.visible()).content());
    }

    private KeyRange rangeNear(Key key) {
        return key.fullName().isRecord() && random.chance(0.5)
                ? KeyRange.ofRecords(key.bucket(), key.name(), key.sort(), null, random.chance(0.5))
                : Lister.keys(key.bucket(), Bytes.EMPTY, cluster).from(key.fullName());
    }
}
