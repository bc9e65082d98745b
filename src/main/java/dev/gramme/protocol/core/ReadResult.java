package dev.gramme.protocol.core;

import dev.gramme.model.version.VersionSet;

/**
 * The answer of one node to a read: its state of the key.
 *
 * @param hinted whether part of the state comes from hints for others
 * @param incomplete whether the partition is incomplete here, so that the state does not count for a read
 * @param fence the state is not older than this {@linkplain PurgeFences purge fence}
 */
public record ReadResult(VersionSet state, boolean hinted, boolean incomplete, long fence) {}
