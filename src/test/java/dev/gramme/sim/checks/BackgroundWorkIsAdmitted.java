package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.LatencySignal;
import dev.gramme.sim.engine.Timeline;
import java.util.EnumSet;
import java.util.Set;

/**
 * Checks that nodes do background work only when it is admitted. A batch of hints must leave in the event in which its
 * budget was open. A page for a new owner or a backup is charged when it has been read, and needs an admission of its
 * own. The slices of other kinds arrive later, from other nodes.
 */
public final class BackgroundWorkIsAdmitted extends LiveChecker {
    private static final Set<BackgroundWork> PAGES = EnumSet.of(BackgroundWork.RANGES_GIVEN, BackgroundWork.BACKUP);

    public BackgroundWorkIsAdmitted(Timeline timeline) {
        super(timeline);
    }

    /** Wraps a node's controller so that the checker sees every slice. */
    public BackgroundAdmission watch(NodeId node, BackgroundAdmission control) {
        return new BackgroundAdmission() {
            @Override
            public void observe(LatencySignal what, long value, long nowNanos) {
                control.observe(what, value, nowNanos);
            }

            @Override
            public BackgroundBudget of(BackgroundWork work) {
                return new WatchedBudget(node, work, control.of(work));
            }
        };
    }

    private final class WatchedBudget implements BackgroundBudget {
        private final NodeId node;
        private final BackgroundWork work;
        private final BackgroundBudget budget;
        private long admittedNanos = Long.MIN_VALUE;
        private long unusedAdmissions;

        WatchedBudget(NodeId node, BackgroundWork work, BackgroundBudget budget) {
            this.node = node;
            this.work = work;
            this.budget = budget;
        }

        @Override
        public boolean isOpen(long nowNanos) {
            boolean isOpen = budget.isOpen(nowNanos);
            admittedNanos = isOpen ? nowNanos : admittedNanos;
            unusedAdmissions += isOpen ? 1 : 0;
            return isOpen;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            return budget.sliceBytes(mostBytes);
        }

        @Override
        public BackgroundBudget forRecovery() {
            return new WatchedBudget(node, work, budget.forRecovery());
        }

        @Override
        public void used(long bytes, long nowNanos) {
            used(bytes, 0, nowNanos);
        }

        @Override
        public void used(long bytes, long surchargeBytes, long nowNanos) {
            judged();
            unusedAdmissions--;
            if ((work == BackgroundWork.HINTS && admittedNanos != nowNanos)
                    || (PAGES.contains(work) && unusedAdmissions < 0)) {
                addFinding(node + " took " + bytes + " bytes for " + work + " without being admitted");
            }
            budget.used(bytes, surchargeBytes, nowNanos);
        }
    }
}
