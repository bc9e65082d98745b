package dev.gramme.runtime;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.api.cluster.Scrub;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.erasure.ErasureLoop;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import dev.gramme.runtime.metrics.OperatorReports;
import dev.gramme.runtime.metrics.PurgeStatistics;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.scrub.ScrubFinding;
import dev.gramme.storage.scrub.ScrubStatus;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The {@link AntiEntropy} bean. Repairs and purges run in the data loops, and the scrub runs in the storage. This class
 * only passes requests on, and gathers the progress.
 */
final class LocalAntiEntropy implements AntiEntropy {
    private static final Logger LOG = Logger.getLogger("gramme");

    private final NodeId self;
    private final RingAdmin ring;
    private final DataLoops loops;
    private final NodeStorage storage;
    private final OperatorReports reports;
    private final ErasureLoop erasure;

    LocalAntiEntropy(
            NodeId self,
            RingAdmin ring,
            DataLoops loops,
            NodeStorage storage,
            OperatorReports reports,
            ErasureLoop erasure) {
        this.erasure = erasure;
        this.self = self;
        this.ring = ring;
        this.loops = loops;
        this.storage = storage;
        this.reports = reports;
    }

    @Override
    public ExchangeStatistics repairs() {
        return reports.repairs();
    }

    @Override
    public PurgeStatistics purges() {
        return reports.purges();
    }

    @Override
    public void repairNow(@Nullable String bucket) {
        Ring settled = ring.view().topology().settled();
        int[] exchanges = new int[loops.all().size()];
        for (int p = 0; p < settled.partitions(); p++) {
            if (settled.owns(self, p)) {
                exchanges[LoopPartitions.loopOf(p, exchanges.length)] +=
                        settled.owners(p).size() - 1;
            }
        }
        for (int loop = 0; loop < exchanges.length; loop++) {
            int number = loop;
            repairs().asked(number, exchanges[number]);
            loops.all()
                    .get(number)
                    .execute(new DataEvent.RepairNow(bucket), () -> repairs().begun(number));
        }
    }

    @Override
    public int partitionsIncomplete() {
        Ring settled = ring.view().topology().settled();
        int incomplete = 0;
        for (int p = 0; p < settled.partitions(); p++) {
            if (settled.owns(self, p) && storage.incompletePartitions().isIncomplete(p)) {
                incomplete++;
            }
        }
        return incomplete;
    }

    @Override
    public List<Integer> lostPartitions() {
        Topology topology = ring.view().topology();
        return IntStream.range(0, topology.settled().partitions())
                .filter(p -> storage.incompletePartitions().isLost(p) && topology.owns(self, p))
                .boxed()
                .toList();
    }

    @Override
    public List<Integer> acceptLoss() {
        List<Integer> lost = lostPartitions();
        lost.forEach(storage.incompletePartitions()::acceptLoss);
        if (!lost.isEmpty()) {
            LOG.warnf("an operator has accepted the loss of data in partitions %s", lost);
        }
        return lost;
    }

    @Override
    public RebuildStatus rebuild() {
        return RebuildStatus.of(self, ring.view(), storage.incompletePartitions()::isAwaited);
    }

    @Override
    public Scrub scrub() {
        return json(self, storage.scrub().status());
    }

    static Scrub json(NodeId node, ScrubStatus scrub) {
        return new Scrub(
                node.name(),
                scrub.partsLeft(),
                scrub.partsRequested(),
                scrub.rows(),
                scrub.bytes(),
                scrub.findingCount(),
                time(scrub.completeMillis()),
                scrub.lastFindings().stream().map(LocalAntiEntropy::json).toList());
    }

    private static Scrub.Finding json(ScrubFinding found) {
        Long offset = found.offset() < 0 ? null : found.offset();
        return new Scrub.Finding(found.file().toString(), offset, found.description(), time(found.foundMillis()));
    }

    private static String time(long millis) {
        return millis == 0 ? "never" : Instant.ofEpochMilli(millis).toString();
    }

    @Override
    public void scrubNow() {
        storage.scrub().readAllNow();
    }

    @Override
    public void cancelScrub() {
        storage.scrub().cancel();
    }

    @Override
    public ErasureStatus erasure() {
        return erasure.status();
    }

    @Override
    public void eraseNow() {
        erasure.request();
    }
}
