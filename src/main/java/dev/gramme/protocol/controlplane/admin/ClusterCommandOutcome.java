package dev.gramme.protocol.controlplane.admin;

import org.jspecify.annotations.Nullable;

/**
 * The answer to an operator's {@link ClusterCommand} about the ring, such as adding a node. Changes of access keys are
 * answered with it too.
 *
 * @param refusal why the command was refused, and what to do; empty if the command was carried out
 * @param plan the next ring and what moving to it costs, if the command has asked for that plan or has started it;
 *     otherwise null
 */
public record ClusterCommandOutcome(
        String refusal, @Nullable RingPlan plan) {
    public static final ClusterCommandOutcome DONE = new ClusterCommandOutcome("", null);

    public static ClusterCommandOutcome refused(String why) {
        return new ClusterCommandOutcome(why, null);
    }
}
