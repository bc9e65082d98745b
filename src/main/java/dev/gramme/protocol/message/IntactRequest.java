package dev.gramme.protocol.message;

/** Asks another owner whether its replica of a partition is intact: complete, and not damaged. */
public record IntactRequest(long id, int partition) implements Message.PartitionRequest {}
