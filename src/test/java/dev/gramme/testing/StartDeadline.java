package dev.gramme.testing;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips the test classes that would begin after {@code -Dtests.deadline}, in seconds since the epoch. A class that has
 * begun runs to its end. {@code .ci/run} keeps its time limit with this on a slow machine, and lists what it skipped.
 */
public final class StartDeadline implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        boolean isTopLevel = context.getParent().equals(Optional.of(context.getRoot()));
        long deadline = context.getConfigurationParameter("tests.deadline", Long::valueOf)
                .orElse(Long.MAX_VALUE);
        return isTopLevel && Instant.now().getEpochSecond() > deadline
                ? ConditionEvaluationResult.disabled("no time left")
                : ConditionEvaluationResult.enabled("in time");
    }
}
