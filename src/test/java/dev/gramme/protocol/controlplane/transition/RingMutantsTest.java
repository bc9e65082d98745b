package dev.gramme.protocol.controlplane.transition;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each rule of the transition is needed: without it the checks of {@link RingAgreementTest} fail. */
@Tag("slow")
class RingMutantsTest {
    private static final int MOST_SEEDS = Integer.getInteger("gramme.ring.mutant.seeds", 400);
    private static final int ROUNDS = 60;

    @Test
    void leaving_a_locked_proposal_is_found() {
        assertFound(RingOperator.Hazards.MISTAKES, new TransitionRules() {
            @Override
            boolean mayAbandon(
                    Topology mine,
                    Proposal proposal,
                    Proposal higher,
                    boolean locked,
                    SortedMap<NodeId, TransitionProgress> progressOfAll) {
                return true;
            }
        });
    }

    @Test
    void settling_as_soon_as_all_are_locked_is_found() {
        assertFound(RingOperator.Hazards.MILD, new Stepping() {
            @Override
            Step instead(Step step, @Nullable Phase phase, Work work) {
                return step == Step.READ ? Step.SETTLE : step;
            }
        });
    }

    @Test
    void a_phase_published_before_old_writes_are_answered_is_found() {
        assertFound(RingOperator.Hazards.MILD, new Stepping() {
            @Override
            Step instead(Step step, @Nullable Phase phase, Work work) {
                return step == Step.WAIT && phase == null ? Step.PREPARE : step;
            }
        });
    }

    @Test
    void not_waiting_for_transfers_is_found() {
        assertFound(RingOperator.Hazards.MILD, new TransitionRules() {
            @Override
            Step next(
                    @Nullable Phase phase,
                    boolean transferring,
                    boolean reading,
                    Work work,
                    @Nullable Phase everybody) {
                return super.next(phase, transferring, reading, new Work(work.caughtUp(), true), everybody);
            }
        });
    }

    @Test
    void transfers_that_begin_before_all_members_write_to_both_rings_are_found() {
        assertFound(RingOperator.Hazards.MILD, new TransitionRules() {
            @Override
            Step next(
                    @Nullable Phase phase,
                    boolean transferring,
                    boolean reading,
                    Work work,
                    @Nullable Phase everybody) {
                boolean early = phase == Phase.PREPARED;
                return super.next(phase, transferring, reading, work, early ? Phase.PREPARED : everybody);
            }
        });
    }

    @Test
    void listening_to_members_that_the_proposal_does_not_need_is_found() {
        assertFound(RingOperator.Hazards.MISTAKES, new TransitionRules() {
            @Override
            boolean mayAbandon(
                    Topology mine,
                    Proposal proposal,
                    Proposal higher,
                    boolean locked,
                    SortedMap<NodeId, TransitionProgress> progressOfAll) {
                return super.mayAbandon(mine, proposal, higher, locked, progressOfAll)
                        || progressOfAll.values().stream()
                                .anyMatch(progress -> progress.proposal() != null
                                        && progress.settled() == proposal.base()
                                        && progress.proposal().hasHigherNumber(proposal.id()));
            }
        });
    }

    @Test
    void counting_phases_of_another_proposal_is_found() {
        assertFound(RingOperator.Hazards.MILD, new TransitionRules() {
            @Override
            @Nullable
            Phase leastPhase(
                    Proposal proposal, Collection<NodeId> needed, SortedMap<NodeId, TransitionProgress> progressOfAll) {
                Phase least = Phase.READY;
                for (NodeId node : needed) {
                    Phase phase = progressOfAll
                            .getOrDefault(node, TransitionProgress.NONE)
                            .phase();
                    if (phase == null) {
                        return null;
                    }
                    least = phase.isAtLeast(least) ? least : phase;
                }
                return least;
            }
        });
    }

    @Test
    void not_waiting_for_a_needed_member_is_found() {
        assertFound(RingOperator.Hazards.DEATHS, new TransitionRules() {
            @Override
            @Nullable
            Phase leastPhase(
                    Proposal proposal, Collection<NodeId> needed, SortedMap<NodeId, TransitionProgress> progressOfAll) {
                TreeSet<NodeId> all = new TreeSet<>(needed);
                all.pollLast();
                return super.leastPhase(proposal, all, progressOfAll);
            }
        });
    }

    @Test
    void a_disk_that_reports_writes_too_early_is_found() {
        String found = "";
        for (long seed = 0; seed < MOST_SEEDS && found.isEmpty(); seed++) {
            RingSimulation world = new RingSimulation(seed, TransitionRules.UNANIMITY);
            world.lyingDisks = true;
            found = run(world, RingOperator.Hazards.MILD);
        }
        assertTrue(!found.isEmpty(), "nothing was found in " + MOST_SEEDS + " seeds");
    }

    /** Rules that replace one step by another. */
    private abstract static class Stepping extends TransitionRules {
        abstract Step instead(Step step, @Nullable Phase phase, Work work);

        @Override
        Step next(@Nullable Phase phase, boolean transferring, boolean reading, Work work, @Nullable Phase everybody) {
            return instead(super.next(phase, transferring, reading, work, everybody), phase, work);
        }
    }

    private static void assertFound(RingOperator.Hazards hazards, TransitionRules mutant) {
        String found = "";
        long seed = 0;
        for (; seed < MOST_SEEDS && found.isEmpty(); seed++) {
            found = run(new RingSimulation(seed, mutant), hazards);
        }
        assertTrue(!found.isEmpty(), "nothing was found in " + MOST_SEEDS + " seeds");
    }

    private static String run(RingSimulation world, RingOperator.Hazards hazards) {
        RingOperator operator = new RingOperator(world, hazards);
        operator.trouble(ROUNDS);
        if (world.checks.broken().isEmpty()) {
            operator.convergence();
        }
        return world.checks.broken().isEmpty() ? "" : world.checks.broken().get(0);
    }
}
