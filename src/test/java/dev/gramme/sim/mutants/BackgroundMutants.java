package dev.gramme.sim.mutants;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.LatencySignal;
import dev.gramme.sim.cluster.Tampering;

/** Mutants that break the admission of background work. */
final class BackgroundMutants {
    private BackgroundMutants() {}

    /** One kind of background work is never admitted. */
    record NeverAdmits(BackgroundWork kind) implements Tampering {
        @Override
        public BackgroundAdmission background(NodeId self, BackgroundAdmission control) {
            return new DelegatingControl(control, kind) {
                @Override
                boolean isOpen(BackgroundBudget backgroundBudget, long nowNanos) {
                    return false;
                }
            };
        }
    }

    /** One kind of background work runs regardless of the clients. */
    record AlwaysAdmits(BackgroundWork kind) implements Tampering {
        @Override
        public BackgroundAdmission background(NodeId self, BackgroundAdmission control) {
            return new DelegatingControl(control, kind) {
                @Override
                boolean isOpen(BackgroundBudget backgroundBudget, long nowNanos) {
                    return true;
                }
            };
        }
    }

    private abstract static class DelegatingControl implements BackgroundAdmission {
        private final BackgroundAdmission control;
        private final BackgroundWork kind;

        DelegatingControl(BackgroundAdmission control, BackgroundWork kind) {
            this.control = control;
            this.kind = kind;
        }

        abstract boolean isOpen(BackgroundBudget backgroundBudget, long nowNanos);

        @Override
        public void observe(LatencySignal what, long value, long nowNanos) {
            control.observe(what, value, nowNanos);
        }

        @Override
        public BackgroundBudget of(BackgroundWork work) {
            BackgroundBudget backgroundBudget = control.of(work);
            return work != kind ? backgroundBudget : changed(backgroundBudget);
        }

        private BackgroundBudget changed(BackgroundBudget backgroundBudget) {
            return new BackgroundBudget() {
                @Override
                public boolean isOpen(long nowNanos) {
                    return DelegatingControl.this.isOpen(backgroundBudget, nowNanos);
                }

                @Override
                public int sliceBytes(int mostBytes) {
                    return backgroundBudget.sliceBytes(mostBytes);
                }

                @Override
                public void used(long bytes, long nowNanos) {
                    backgroundBudget.used(bytes, nowNanos);
                }
            };
        }
    }
}
