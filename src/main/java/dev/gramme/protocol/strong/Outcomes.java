package dev.gramme.protocol.strong;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the outcomes of commands on a strong key. Every command that succeeds is answered with a
 * {@link PutOutcome.Written}, even a read or a lock. The data that a command returns is in the outcome's optional
 * content, which it is said to <em>show</em>.
 *
 * @param proposer the node that answers
 * @param votes the number of owners that the outcome reports as having acknowledged
 */
record Outcomes(NodeId proposer, int votes) {
    /** @param returnsValue whether the outcome includes the content of the version */
    PutOutcome written(Version version, boolean returnsValue) {
        Content content = version.content();
        int hints = 0;
        int siblings = 1;
        return new PutOutcome.Written(
                version.dot(),
                version.time(),
                CausalContext.of(version.dot()),
                proposer,
                votes,
                hints,
                siblings,
                content.expiresMillis(),
                returnsValue ? content : null);
    }

    /**
     * Returns an outcome that shows the result of a command, such as the old item of a DynamoDB write, in place of the
     * key's value. It stands for no version, so its dot is the placeholder {@link StrongKeyMachine#OUTDATED}, which no
     * condition matches.
     *
     * @param result null if it is not known
     * @param time hybrid logical time of the key's version
     */
    PutOutcome withResult(@Nullable Bytes result, long time) {
        Content returnedValue = Content.value(Objects.requireNonNullElse(result, Bytes.EMPTY), "");
        return written(new Version(StrongKeyMachine.OUTDATED, time, returnedValue), result != null);
    }
}
