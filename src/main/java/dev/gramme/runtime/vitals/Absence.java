package dev.gramme.runtime.vitals;

import dev.gramme.protocol.membership.MemberWarnings;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.Optional;

/**
 * The known facts about a member that is not up. There are none if it is merely silent.
 *
 * @param error on which it has stopped; empty if it has named none
 * @param refusal why it and the node last refused each other; empty if they did not
 * @param isRunning whether its process still shows signs of life
 */
@RegisterForReflection
public record Absence(String error, String refusal, boolean isRunning) {
    public static final Absence SILENT = new Absence("", "", /* isRunning= */ false);

    /** For the member's line in the status. */
    public Optional<String> reason() {
        if (!error.isEmpty()) {
            return Optional.of("stopped: " + error);
        }
        return refusal.isEmpty() ? Optional.empty() : Optional.of(MemberWarnings.REFUSED + refusal);
    }
}
