package dev.gramme.http;

import dev.gramme.model.ring.Topology;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import jakarta.inject.Singleton;

/**
 * Limits on what clients send. Quarkus limits the connections themselves ({@code quarkus.http.limits.*},
 * {@code quarkus.http.idle-timeout}).
 */
@Singleton
public final class RestLimits {
    /** The largest value that can be replicated: a message holds 16 MiB in Base64, including the value's metadata. */
    private static final int MAX_COPIED_BYTES = 12_000_000;

    private final long valueBytes;
    private final int keyBytes;
    private final int metadataBytes;
    private final int bodyMillis;
    private final RingAdmin ring;

    public RestLimits(NodeConfig config, RingAdmin ring) {
        this.valueBytes = config.get(Settings.LIMITS_VALUE_BYTES).asLongValue();
        this.keyBytes = (int) config.get(Settings.LIMITS_KEY_BYTES).asLongValue();
        this.metadataBytes = (int) config.get(Settings.LIMITS_METADATA_BYTES).asLongValue();
        this.bodyMillis = (int) config.get(Settings.LIMITS_BODY_MILLIS).toMillis();
        this.ring = ring;
    }

    /** The largest value, in bytes. */
    public int valueBytes() {
        Topology topology = ring.view().topology();
        boolean isAlone = topology.mostReplicas() == 1 && topology.members().size() <= 1;
        return (int) (isAlone ? valueBytes : Math.min(valueBytes, MAX_COPIED_BYTES));
    }

    /** Whether this node accepts values that are too large to be sent to another one. */
    public boolean allowsUncopyableValues() {
        return valueBytes() > MAX_COPIED_BYTES;
    }

    /** The longest key, in bytes after decoding. */
    public int keyBytes() {
        return keyBytes;
    }

    /** The size of the names and values of all {@code Gramme-Meta-*} headers of a value together, in bytes. */
    public int metadataBytes() {
        return metadataBytes;
    }

    /** The longest time for a whole body, in milliseconds. */
    public int bodyMillis() {
        return bodyMillis;
    }
}
