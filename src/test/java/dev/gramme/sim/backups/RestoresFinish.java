package dev.gramme.sim.backups;

import dev.gramme.sim.backups.SimRestoreRun.Ending;
import dev.gramme.sim.backups.SimRestoreRun.Result;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * An operator who restores backups into the running cluster, and repeats the command whenever it fails. Once the faults
 * have healed, each restore must finish, including its read-back, unless the buckets no longer fit.
 */
public final class RestoresFinish {
    private static final int RESTORES_WHILE_PURGING = 4;
    private static final long RERUN_NANOS = Timeline.SECOND;
    private static final long STEP_NANOS = Timeline.SECOND / 10;
    /** As long as the cluster may take to converge, because owners may first have to rebuild their copies. */
    private static final long FINISH_NANOS = 90 * Timeline.SECOND;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final BooleanSupplier healed;
    private final List<Restore> restores = new ArrayList<>();

    public RestoresFinish(SimCluster cluster, BooleanSupplier healed) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.healed = healed;
    }

    /** Backs up one node or the cluster, and restores that a second after {@code nanos}. */
    public void backUpAndRestore(Randomness dice, long nanos) {
        SimBackup backup = cluster.backups().backUp(/* isOfOneNode= */ dice.chance(0.3));
        if (backup == null) {
            return;
        }
        Restore restore = new Restore(backup, dice.fork("restore " + restores.size()));
        restores.add(restore);
        // A purging cluster gets the backup several times, because it purges the tombstones of that time one by one.
        for (int i = 1; i <= (cluster.isPurging() ? RESTORES_WHILE_PURGING : 1); i++) {
            timeline.after(nanos + i * Timeline.SECOND, restore::runDuringFaults);
        }
    }

    /** Repeats the restores that have failed. Call it when the faults have healed and dead members are removed. */
    public List<String> await() {
        BooleanSupplier hasTime = cluster.transferProgress().timeout(SimRestoreRun.scaled(FINISH_NANOS, cluster));
        while (restores.stream().anyMatch(Restore::isOpen) && hasTime.getAsBoolean()) {
            restores.stream().filter(Restore::isDue).forEach(restore -> restore.run(Timeline.MILLI));
            timeline.runUntil(timeline.nowNanos() + STEP_NANOS);
        }
        return restores.stream()
                .filter(Restore::isOpen)
                .map(restore -> "a restore does not finish in the healed cluster: " + restore.detail)
                .toList();
    }

    private final class Restore {
        private final SimBackup backup;
        private final Randomness dice;
        private boolean isRunning;
        private boolean mustRunAgain;
        private String detail = "its first run has not ended";
        private long endedNanos;

        Restore(SimBackup backup, Randomness dice) {
            this.backup = backup;
            this.dice = dice;
        }

        boolean isOpen() {
            return isRunning || mustRunAgain;
        }

        boolean isDue() {
            return isOpen() && !isRunning && timeline.nowNanos() - endedNanos >= RERUN_NANOS;
        }

        void runDuringFaults() {
            if (!healed.getAsBoolean() && !isRunning) {
                run(dice.chance(0.3) ? Timeline.SECOND / 2 : Timeline.MILLI);
            }
        }

        void run(long pauseNanos) {
            isRunning = true;
            cluster.trace().note(timeline.nowNanos(), "*** a backup is restored");
            List<NodeProcess> serving = cluster.serving();
            if (serving.isEmpty()) {
                ended(new Result(Ending.FAILED, "no node serves"));
            } else {
                new SimRestoreRun(
                                cluster, dice, new BackupToRestore(backup), dice.pick(serving), pauseNanos, this::ended)
                        .begin();
            }
        }

        private void ended(Result result) {
            cluster.trace().note(timeline.nowNanos(), "*** the restore ends: " + result);
            isRunning = false;
            detail = result.detail();
            endedNanos = timeline.nowNanos();
            mustRunAgain = result.ending() == Ending.FAILED;
            if (mustRunAgain) {
                timeline.after(RERUN_NANOS, this::runDuringFaults);
            } else if (result.ending() == Ending.FINISHED) {
                cluster.history().tally().judged(RestoresFinish.class);
            }
        }
    }
}
