package dev.gramme.protocol.controlplane.admin;

/**
 * The data that one member receives in a ring change.
 *
 * @param partitions how many it gains
 * @param bytes their size
 * @param missingBytes the part of them that it does not hold yet
 * @param largestMissingBytes the most that it lacks of one partition. A file that is being copied has lowered the free
 *     space already, but still counts as missing. The check during the copying subtracts this, or it would count that
 *     file twice, and withdraw a change that fits
 * @param largestBytes the size of the largest partition that it owns in either ring. It must keep that much free to
 *     rewrite the partition's file
 */
public record Intake(int partitions, long bytes, long missingBytes, long largestMissingBytes, long largestBytes) {
    static final Intake NONE = new Intake(0, 0, 0, 0, 0);

    Intake plus(Intake other) {
        return new Intake(
                partitions + other.partitions,
                bytes + other.bytes,
                missingBytes + other.missingBytes,
                Math.max(largestMissingBytes, other.largestMissingBytes),
                Math.max(largestBytes, other.largestBytes));
    }
}
