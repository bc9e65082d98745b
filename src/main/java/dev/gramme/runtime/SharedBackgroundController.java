package dev.gramme.runtime;

import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundStatistics;
import dev.gramme.protocol.dataplane.background.LatencySignal;

/**
 * Makes the node's one {@link BackgroundController} thread-safe. It is pure and so has no lock, but all loops and
 * storage threads share it. A plain lock is enough, because each call takes less than a microsecond. The budgets from
 * {@link #of} share the controller's state, and so its lock.
 */
public final class SharedBackgroundController implements BackgroundAdmission {
    private final BackgroundController controller;

    public SharedBackgroundController(BackgroundController controller) {
        this.controller = controller;
    }

    @Override
    public synchronized void observe(LatencySignal what, long value, long nowNanos) {
        controller.observe(what, value, nowNanos);
    }

    synchronized void membersChanged(ClusterSnapshot cluster) {
        controller.setLargestMember(cluster.members().stream()
                .mapToLong(ClusterSnapshot.MemberState::storedBytes)
                .max()
                .orElse(0));
    }

    public synchronized BackgroundStatistics figures() {
        return controller.statistics(System.nanoTime());
    }

    @Override
    public synchronized BackgroundBudget of(BackgroundWork work) {
        return new Shared(this, controller.of(work));
    }

    @Override
    public synchronized void chargeRead(BackgroundWork work, long bytes, long nowNanos) {
        controller.chargeRead(work, bytes, nowNanos);
    }

    private record Shared(Object lock, BackgroundBudget budget) implements BackgroundBudget {

        @Override
        public boolean isOpen(long nowNanos) {
            synchronized (lock) {
                return budget.isOpen(nowNanos);
            }
        }

        @Override
        public int sliceBytes(int mostBytes) {
            synchronized (lock) {
                return budget.sliceBytes(mostBytes);
            }
        }

        @Override
        public void used(long bytes, long nowNanos) {
            used(bytes, 0, nowNanos);
        }

        @Override
        public void used(long payloadBytes, long surchargeBytes, long nowNanos) {
            synchronized (lock) {
                budget.used(payloadBytes, surchargeBytes, nowNanos);
            }
        }

        @Override
        public BackgroundBudget forRecovery() {
            return new Shared(lock, budget.forRecovery());
        }
    }
}
