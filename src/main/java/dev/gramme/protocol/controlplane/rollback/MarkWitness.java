package dev.gramme.protocol.controlplane.rollback;

import dev.gramme.protocol.message.DiskMark;
import dev.gramme.protocol.message.Message;
import org.jspecify.annotations.Nullable;

/** Another member, which remembers how far this node's disk has come. This class decides when it is due a message. */
final class MarkWitness {
    private static final long ASK_AGAIN_NANOS = 100_000_000L;
    private static final long TELL_AGAIN_NANOS = 1_000_000_000L;
    /** Members that share no partition with this node are told less often, because there may be many. */
    private static final long TELL_OTHERS_NANOS = 10_000_000_000L;

    /** Its last message to this process. */
    private Message.@Nullable DiskMarks heard;

    /** Whether its first message had a mark of this node. A member forgets a node that drops out of the ring. */
    private boolean knewEarlierRun;

    private @Nullable DiskMark sent;
    private long sentNanos;

    void heard(Message.DiskMarks marks) {
        if (heard == null) {
            knewEarlierRun = !marks.remembered().equals(DiskMark.NONE);
        }
        heard = marks;
    }

    boolean remembers(DiskMark mark) {
        return heard != null && heard.remembered().equals(mark);
    }

    boolean hasAnswered() {
        return heard != null;
    }

    /** Whether this witness would still know after a crash that this node has run under that id. */
    boolean hasSavedRun(long bootId) {
        return heard != null && heard.isSaved() && heard.remembered().bootId() == bootId;
    }

    /** Whether the process that has answered is the one that made the mark, and has not forgotten this node. */
    boolean hasWatchedSince(DiskMark mark) {
        return heard != null && knewEarlierRun && heard.bootId() == mark.bootId();
    }

    /**
     * Returns the mark to tell the witness, which then forgets the one that it remembers. That one may be the only
     * evidence of a rollback, so the result is {@link DiskMark#NONE} until this node's disk accounts for it.
     */
    DiskMark markToTell(SavedMarks durable, long bootId) {
        return heard != null && durable.accountsFor(heard.remembered()) ? durable.latestOf(bootId) : DiskMark.NONE;
    }

    boolean isDue(DiskMark mark, boolean sharesPartitions, long roundTripNanos, long nowNanos) {
        if (heard != null && (mark.equals(DiskMark.NONE) || heard.remembered().equals(mark))) {
            return false;
        }
        if (sent == null || (sharesPartitions ? !mark.equals(sent) : !mark.isOfSameRun(sent))) {
            return true;
        }
        long waitedNanos = nowNanos - sentNanos - roundTripNanos;
        if (heard == null) {
            return waitedNanos >= ASK_AGAIN_NANOS;
        }
        boolean mayWait = !sharesPartitions && heard.remembered().isOfSameRun(mark);
        return waitedNanos >= (mayWait ? TELL_OTHERS_NANOS : TELL_AGAIN_NANOS);
    }

    void sent(DiskMark mark, long nowNanos) {
        sent = mark;
        sentNanos = nowNanos;
    }
}
