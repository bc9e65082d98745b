package dev.gramme.protocol.message;

/**
 * Asks an owner whether its replica of a partition is complete and readable, because the sender can't read its own. The
 * answer is a {@link Message.ReplicaPutReply}: {@code OK} for yes, {@code OVERLOADED} while the owner is still reading
 * its replica, and any other status for no. Since wire format 16.
 *
 * @param ring the hash of the sender's settled ring; the owner must have the same
 */
public record WitnessRequest(long id, int partition, long ring) implements Message.PartitionRequest {}
