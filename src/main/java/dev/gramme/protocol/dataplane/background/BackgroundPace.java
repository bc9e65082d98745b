package dev.gramme.protocol.dataplane.background;

/**
 * Whether background work, such as repair, hinted handoff and backups, is throttled in favour of clients: the values of
 * {@code --background-pace}.
 */
public enum BackgroundPace {
    /** As fast as possible without clients noticing. */
    ADAPTIVE,
    /** As fast as possible: for measurements, and where there are no clients. */
    UNLIMITED
}
