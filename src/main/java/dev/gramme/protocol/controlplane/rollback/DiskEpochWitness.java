package dev.gramme.protocol.controlplane.rollback;

import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.DiskEpoch;
import org.jspecify.annotations.Nullable;

/** Another member, which remembers how far this node's disk has come. This class decides when it is due a message. */
final class DiskEpochWitness {
    private static final long ASK_AGAIN_NANOS = 100_000_000L;
    private static final long TELL_AGAIN_NANOS = 1_000_000_000L;
    /** Members that share no partition with this node are told less often, because there may be many. */
    private static final long TELL_OTHERS_NANOS = 10_000_000_000L;

    /** Its last message to this process. */
    private Message.@Nullable DiskEpochs heard;

    /** Whether its first message had a disk epoch of this node. A member forgets a node that drops out of the ring. */
    private boolean knewEarlierBoot;

    private @Nullable DiskEpoch sent;
    private long sentNanos;

    void heard(Message.DiskEpochs epochs) {
        if (heard == null) {
            knewEarlierBoot = !epochs.remembered().equals(DiskEpoch.NONE);
        }
        heard = epochs;
    }

    boolean remembers(DiskEpoch epoch) {
        return heard != null && heard.remembered().equals(epoch);
    }

    boolean hasAnswered() {
        return heard != null;
    }

    /** Whether this witness would still know after a crash that this node has run under that id. */
    boolean hasSavedBoot(long bootId) {
        return heard != null && heard.isSaved() && heard.remembered().bootId() == bootId;
    }

    /**
     * Whether the process that has answered is the one that made the epoch, and has not forgotten this node. Only such
     * a witness lets this node resume its actor. One that has restarted may have been restored from a snapshot along
     * with this node, so that neither knows of the dots used since.
     */
    boolean hasWatchedSince(DiskEpoch epoch) {
        return heard != null && knewEarlierBoot && heard.bootId() == epoch.bootId();
    }

    /**
     * Returns the epoch to tell the witness, which then forgets the one that it remembers. That one may be the only
     * evidence of a rollback, so the result is {@link DiskEpoch#NONE} until this node's disk accounts for it.
     */
    DiskEpoch epochToTell(SavedDiskEpochs durable, long bootId) {
        return heard != null && durable.accountsFor(heard.remembered()) ? durable.latestOf(bootId) : DiskEpoch.NONE;
    }

    /**
     * Whether to send the witness a message now. One that has not answered is asked often, because the node's start
     * waits for it. Afterwards it only needs the epochs that it lacks: at once if it shares partitions with this node
     * or the boot is new, and again if it does not confirm them.
     *
     * @param epoch the result of {@link #epochToTell}
     */
    boolean isDue(DiskEpoch epoch, boolean sharesPartitions, long roundTripNanos, long nowNanos) {
        if (heard != null && (epoch.equals(DiskEpoch.NONE) || heard.remembered().equals(epoch))) {
            return false;
        }
        if (sent == null || (sharesPartitions ? !epoch.equals(sent) : !epoch.isOfSameBoot(sent))) {
            return true;
        }
        long waitedNanos = nowNanos - sentNanos - roundTripNanos;
        if (heard == null) {
            return waitedNanos >= ASK_AGAIN_NANOS;
        }
        boolean mayWait = !sharesPartitions && heard.remembered().isOfSameBoot(epoch);
        return waitedNanos >= (mayWait ? TELL_OTHERS_NANOS : TELL_AGAIN_NANOS);
    }

    void sent(DiskEpoch epoch, long nowNanos) {
        sent = epoch;
        sentNanos = nowNanos;
    }
}
