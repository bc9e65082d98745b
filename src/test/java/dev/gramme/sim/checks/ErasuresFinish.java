package dev.gramme.sim.checks;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.erasure.ClusterErasure;
import dev.gramme.protocol.erasure.ErasureReport;
import dev.gramme.protocol.erasure.ErasureRounds;
import dev.gramme.protocol.erasure.ErasureSchedule;
import dev.gramme.protocol.erasure.ErasureTask;
import dev.gramme.protocol.erasure.StepProgress;
import dev.gramme.protocol.erasure.Watermark;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one round of erasure after the other, and demands that a last one finishes once the faults are over, unless its
 * status names an obstacle. Rounds rewrite states and raise fences, which the other checkers judge. Simulated disks
 * have no garbage, so the step that erases files is empty.
 */
public final class ErasuresFinish {
    private static final long TURN_NANOS = 60 * Timeline.MILLI;
    private static final long LIMIT_NANOS = 120 * Timeline.SECOND;

    /** One process's part in the rounds. */
    private final class Member {
        private final SimNode node;
        private final NodeProcess process;
        private final ErasureRounds rounds;
        private @Nullable ErasureTask taskOfLoops;
        private boolean isAsking;

        Member(SimNode node, NodeProcess process) {
            this.node = node;
            this.process = process;
            this.rounds = new ErasureRounds(node.id(), new ErasureSchedule(0, 0), Watermark.first(false));
        }

        boolean isWorking() {
            return node.process() == process && !node.isPaused();
        }

        void turn() {
            ErasureTask task = isStopped ? null : rounds.task();
            ErasureTask ofLoops = task != null && task.step().isInDataLoops() ? task : null;
            if (ofLoops == null && taskOfLoops == null) {
                poll(new StepProgress(0, List.of()));
            } else {
                isAsking = true;
                taskOfLoops = ofLoops;
                process.erase(ofLoops, this::poll);
            }
        }

        private void poll(StepProgress progress) {
            isAsking = false;
            if (isStopped) {
                return;
            }
            if (isRepeating && rounds.task() == null) {
                rounds.request(node.now().confirmedMillis());
            }
            rounds.progressed(progress);
            Ring ring = process.topology().settled();
            boolean isIntact = IntStream.range(0, ring.partitions())
                    .noneMatch(each -> ring.owns(node.id(), each)
                            && node.disk().incompletePartitions().isIncomplete(each));
            rounds.polled(
                    answers(),
                    new ErasureRounds.Situation(
                            process.view(),
                            Catalogue.of(node.buckets()),
                            node.now(),
                            isIntact,
                            /* upheavals= */ 0,
                            /* hasQuarantine= */ false));
        }

        private SortedMap<NodeId, ErasureReport> answers() {
            SortedMap<NodeId, ErasureReport> answers = new TreeMap<>();
            members.forEach((id, peer) -> {
                if (peer.isWorking() && cluster.network().isConnected(id, node.id())) {
                    answers.put(id, peer.rounds.report());
                }
            });
            return answers;
        }

        ClusterErasure status() {
            return ClusterErasure.of(node.id(), rounds.report(), answers(), process.view());
        }
    }

    private final SimCluster cluster;
    private final SortedMap<NodeId, Member> members = new TreeMap<>();
    private boolean isRepeating = true;
    private boolean isStopped;

    public ErasuresFinish(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void begin() {
        if (cluster.scenario().has(Feature.ERASURE)) {
            turn();
        }
    }

    private void turn() {
        for (SimNode node : cluster.nodes()) {
            if (node.process() instanceof NodeProcess process) {
                Member member = members.compute(
                        node.id(),
                        (id, known) -> known != null && known.process == process ? known : new Member(node, process));
                if (member.isWorking() && !member.isAsking) {
                    member.turn();
                }
            }
        }
        if (!isStopped || members.values().stream().anyMatch(each -> each.isWorking() && each.taskOfLoops != null)) {
            cluster.timeline().after(TURN_NANOS, this::turn);
        }
    }

    /** Returns the findings. The faults must be over. */
    public List<String> finish() {
        isRepeating = false;
        Member asked = cluster.rings().settled().memberIds().stream()
                .map(members::get)
                .filter(member -> member != null && member.isWorking())
                .findFirst()
                .orElse(null);
        List<String> findings = asked == null ? List.of() : awaitRound(asked);
        isStopped = true;
        pass(2 * TURN_NANOS);
        return findings;
    }

    private List<String> awaitRound(Member asked) {
        long requested = asked.node.now().confirmedMillis();
        asked.rounds.request(requested);
        for (long passed = 0; passed < LIMIT_NANOS; passed += TURN_NANOS) {
            pass(TURN_NANOS);
            ClusterErasure status = asked.status();
            if (status.watermark().roundMillis() >= requested) {
                cluster.history().tally().judged(ErasuresFinish.class);
                return List.of();
            }
            if (!asked.isWorking()
                    || status.holds().stream().anyMatch(hold -> hold.cause().blocksRounds())) {
                return List.of();
            }
        }
        return List.of("without faults, a round does not finish: " + asked.status());
    }

    private void pass(long nanos) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + nanos);
    }
}
