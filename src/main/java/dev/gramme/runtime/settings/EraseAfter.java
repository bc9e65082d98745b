package dev.gramme.runtime.settings;

import dev.gramme.protocol.erasure.ErasureSchedule;
import dev.gramme.runtime.settings.NodeConfig.Given;
import java.time.Duration;
import java.util.Optional;

/** Keeps {@code --erase-after} to what {@code --collect-after} allows, because tombstones hold the names of keys. */
final class EraseAfter {
    private EraseAfter() {}

    /**
     * Returns the value that replaces the default, if that can't be kept.
     *
     * @throws IllegalArgumentException if the value that was given can't be kept
     */
    static Optional<Given> adjusted(NodeConfig config) {
        Duration wanted = config.get(Settings.ERASE_AFTER);
        Duration purge = config.get(Settings.COLLECT_AFTER);
        Duration shortest = Duration.ofMillis(ErasureSchedule.shortestMillis(purge.toMillis()));
        if (wanted.isZero() || (!purge.isZero() && wanted.compareTo(shortest) >= 0)) {
            return Optional.empty();
        }
        long hours = Math.ceilDiv(shortest.toMillis(), Duration.ofHours(1).toMillis());
        String possible = purge.isZero() ? "0s" : hours % 24 == 0 ? hours / 24 + "d" : hours + "h";
        if (!config.isGiven(Settings.ERASE_AFTER)) {
            return Given.of(possible, "default for this --collect-after");
        }
        Given given = config.describe(Settings.ERASE_AFTER);
        String reason = purge.isZero()
                ? "--collect-after 0 keeps the names of deleted keys forever. Leave it out"
                : "tombstones stay for --collect-after "
                        + config.describe(Settings.COLLECT_AFTER).text()
                        + ", and the events of change streams a day longer. Set it to " + possible + " or more";
        throw new IllegalArgumentException("--erase-after " + given.text() + " (" + given.from() + ") can't be kept: "
                + reason + ", and run 'gramme erase' to erase sooner");
    }
}
