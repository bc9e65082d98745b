package dev.gramme.sim;

import dev.gramme.sim.faults.Fault;
import java.util.List;

/**
 * Scenarios about who the members are: N of 1, 2, 4 and 5, members that were removed by force and return, and members
 * with older programs. They stay
 * outside {@link Scenario#NAMED}, so that they do not change what a seed does.
 */
final class MemberScenarios {
    static final List<Scenario> SCENARIOS = List.of(
            Scenario.of("one replica while nodes crash", Fault.CRASH, Fault.CLEAN_RESTART, Fault.REORDER)
                    .withReplicas(1),
            Scenario.changing("one replica while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.WEIGHT)
                    .withReplicas(1),
            Scenario.of("two replicas beside isolated nodes", Fault.CRASH, Fault.ISOLATE_ONE, Fault.DUPLICATE)
                    .withReplicas(2),
            Scenario.changing("two replicas while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .withReplicas(2),
            Scenario.changing("a dead node of two replicas is replaced", Fault.REPLACE, Fault.WEIGHT)
                    .withReplicas(2),
            Scenario.of("four replicas beside network splits", Fault.CRASH, Fault.SPLIT, Fault.DELAY)
                    .withReplicas(4),
            Scenario.changing(
                            "four replicas while nodes join and leave",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.ISOLATE_ONE,
                            Fault.FLAPPING)
                    .withReplicas(4),
            Scenario.changing("four replicas and commits on both sides", Fault.COMMIT_ON_BOTH_SIDES, Fault.CRASH)
                    .withReplicas(4),
            Scenario.of("five replicas and wiped disks", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE)
                    .withReplicas(5)
                    .withFaultSeconds(20),
            Scenario.changing("five replicas while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CLEAN_RESTART)
                    .withReplicas(5),
            Scenario.changing("removed members return", Fault.RETURN_AFTER_REMOVAL)
                    .withNodes(5, 7)
                    .withFaultSeconds(35),
            Scenario.changing("removed members of two replicas return", Fault.RETURN_AFTER_REMOVAL, Fault.DUPLICATE)
                    .withReplicas(2)
                    .withNodes(4, 5)
                    .withFaultSeconds(35),
            Scenario.of("a rolling upgrade", Fault.ROLLING_UPGRADE, Fault.ISOLATE_ONE, Fault.CRASH),
            Scenario.changing(
                    "nodes join and leave during a rolling upgrade", Fault.ROLLING_UPGRADE, Fault.JOIN, Fault.LEAVE));

    private MemberScenarios() {}
}
