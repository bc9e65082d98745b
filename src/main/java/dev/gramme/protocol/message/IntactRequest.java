package dev.gramme.protocol.message;

/**
 * Asks another owner whether its replica of a partition is intact: complete, and not damaged. A node asks this before
 * it ends a rebuild or a transfer. It has copied all that the owners have, but only an intact replica proves that
 * nothing is missing. If none is intact and one is damaged, the partition counts as lost, so that clients get an error
 * for a missing key, and no 404.
 */
public record IntactRequest(long id, int partition) implements Message.PartitionRequest {}
