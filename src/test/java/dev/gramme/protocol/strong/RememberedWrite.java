package dev.gramme.protocol.strong;

import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import java.util.List;

/** Shows the simulator an entry of a state's {@link WriteHistory}. */
public record RememberedWrite(long keyHash, long seconds) {
    /** Returns the latest writes that led to the accepted state, the oldest first. */
    public static List<RememberedWrite> allOf(Register register) {
        return RecentRequests.historyOf(register.requests(), RetryWindow.DEFAULT).writes().stream()
                .map(write -> new RememberedWrite(write.keyHash(), write.seconds()))
                .toList();
    }
}
