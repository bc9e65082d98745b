package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.FilledPlaces;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Invariants;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.core.WriteResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the replies to one put, as a fold: each result makes the next tracker, and {@link #verdict} tells how the put
 * stands.
 *
 * <p>The tracker counts places, not nodes. Each owner has one place, which its own copy fills, or the copy of a
 * fallback. When the fallback delivers its hint, the two copies become one, so a place that is filled twice counts
 * once.
 *
 * <p>While the ring changes there are two sets of owners, the old and the new one, and W places of each must be filled:
 * then a read from either set meets the write. {@link FilledPlaces} says which places a copy fills.
 *
 * <p>Example: n1, n2 and n3 own the key, n3 is down, and n4 keeps a hint for it. W is 2, and n1 coordinates.
 *
 * <pre>
 *   event                            asked  answered  filled      verdict
 *   n1 writes, and asks n2 and n4    3      0         -           undecided
 *   n4 has stored the hint           3      1         n3          undecided
 *   n1's log is forced               3      2         n1, n3      written: the client gets its answer
 *   n2 has stored the version        3      3         n1, n2, n3
 * </pre>
 *
 * <p>A put ends in one of three ways:
 *
 * <ul>
 *   <li>Written: W places of each set are filled by durable copies.
 *   <li>Failed: no node was asked, so no node has the version.
 *   <li>Indeterminate: nodes were asked, and fewer than W places are filled. A node that refused, or did not answer,
 *       may have the version all the same: its reply was lost, or the write reached its disk and the force failed.
 * </ul>
 *
 * @param needed W
 * @param quorums the sets of owners ({@link dev.gramme.model.ring.Topology#quorums}): one, or the old and the new one
 * @param asked how many nodes were asked, with the coordinator itself
 * @param answered how many of them have stored the version, refused it, or can't be reached
 * @param copies how many nodes have stored the version and filled a place that was empty
 * @param filled the filled places, a bit each: those of the first set from bit 0 on, then those of the second
 * @param formerOwners the places of former owners, which need no copy, a bit each as in {@code filled}
 */
public record PutTracker(
        int needed, List<List<NodeId>> quorums, int asked, int answered, int copies, long filled, long formerOwners) {
    /** Two sets of N owners are far smaller. */
    static final int MAX_PLACES = Long.SIZE;

    public enum Verdict {
        UNDECIDED,
        WRITTEN,
        FAILED,
        INDETERMINATE
    }

    public PutTracker {
        Invariants.check(answered <= asked && copies <= answered, "a put counts one answer for each request");
        Invariants.check(Long.bitCount(filled) <= quorums.size() * answered, "an answer fills one place of each set");
    }

    /** @throws IllegalArgumentException if there are not one or two sets, or too many owners */
    public static PutTracker waitingFor(int needed, List<List<NodeId>> quorums) {
        int places = 0;
        for (List<NodeId> quorum : quorums) {
            places += quorum.size();
        }
        if (quorums.isEmpty() || quorums.size() > 2 || places > MAX_PLACES) {
            throw new IllegalArgumentException(quorums.size() + " sets of " + places + " owners");
        }
        return new PutTracker(needed, quorums, 0, 0, 0, 0, 0);
    }

    public PutTracker withAsked() {
        return new PutTracker(needed, quorums, asked + 1, answered, copies, filled, formerOwners);
    }

    /**
     * A node has stored the version durably.
     *
     * @param places the owners that the copy serves ({@link FilledPlaces})
     */
    public PutTracker withStored(List<NodeId> places) {
        long with = filledWith(places);
        return new PutTracker(
                needed, quorums, asked, answered + 1, copies + (with == filled ? 0 : 1), with, formerOwners);
    }

    /**
     * A node whose copy counts already has been asked to keep a hint too, and has.
     *
     * @param places that the copy may fill, as for {@link #withStored}
     * @param owner for which the node keeps the hint: the copy may now fill its place too
     */
    PutTracker withHintKept(List<NodeId> places, NodeId owner) {
        List<NodeId> all = new ArrayList<>(places);
        all.add(owner);
        return new PutTracker(needed, quorums, asked, answered + 1, copies, filledWith(all), formerOwners);
    }

    private long filledWith(List<NodeId> places) {
        long with = filled;
        for (int set = 0; set < quorums.size(); set++) {
            with |= bit(set, places);
        }
        return with;
    }

    /** A node has refused the version, or can't be reached. */
    public PutTracker withRefusal() {
        return new PutTracker(needed, quorums, asked, answered + 1, copies, filled, formerOwners);
    }

    /**
     * An owner of the old set alone reports that it has ended the change of the ring. Its place needs no copy: nobody
     * who still reads from the old owners counts its answer, so R of the others meet the write.
     */
    public PutTracker withFormerOwner(NodeId formerOwner) {
        long place = bit(0, List.of(formerOwner));
        return new PutTracker(needed, quorums, asked, answered + 1, copies, filled, formerOwners | place);
    }

    /**
     * The ring has changed since the put began. If the change was completed or withdrawn, only one of the two sets of
     * owners still counts, because no node will read from the other one.
     *
     * @param now the sets of owners that count at present
     */
    public PutTracker after(List<List<NodeId>> now) {
        if (quorums.size() < 2 || quorums.equals(now)) {
            return this;
        }
        int left = quorums.indexOf(now.get(0));
        if (left < 0) {
            return this;
        }
        long places = all(left) << first(left);
        return new PutTracker(
                needed,
                List.of(quorums.get(left)),
                asked,
                answered,
                copies,
                (filled & places) >>> first(left),
                (formerOwners & places) >>> first(left));
    }

    /** The bit of the place that a copy fills in the set; 0 if there is none. */
    private long bit(int set, List<NodeId> places) {
        NodeId filled = FilledPlaces.in(quorums.get(set), places);
        return filled == null ? 0 : 1L << (first(set) + quorums.get(set).indexOf(filled));
    }

    private int first(int set) {
        return set == 0 ? 0 : quorums.get(0).size();
    }

    private long all(int set) {
        int size = quorums.get(set).size();
        return size == 0 ? 0 : -1L >>> (Long.SIZE - size);
    }

    private int filled(int set) {
        return Long.bitCount((filled | formerOwners) >>> first(set) & all(set));
    }

    /** How many places are filled, or need no copy, in the set with the fewest. */
    public int acks() {
        int least = Integer.MAX_VALUE;
        for (int i = 0; i < quorums.size(); i++) {
            least = Math.min(least, filled(i));
        }
        return least;
    }

    public boolean isEnough() {
        for (int i = 0; i < quorums.size(); i++) {
            if (filled(i) < QuorumRules.neededOf(needed, quorums, i)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a reply can still come. */
    public boolean isWaiting() {
        return answered < asked;
    }

    /** How the put stands while there is time left. */
    public Verdict verdict() {
        return !isEnough() && isWaiting() ? Verdict.UNDECIDED : verdictAtDeadline();
    }

    /** How the put ends if no more replies are awaited. */
    public Verdict verdictAtDeadline() {
        if (isEnough()) {
            return Verdict.WRITTEN;
        }
        return asked == 0 ? Verdict.FAILED : Verdict.INDETERMINATE;
    }

    /**
     * The client's answer if the put ends as written.
     *
     * @param hints how many hints were kept for owners that did not store the version themselves
     * @param nodes how many distinct nodes have stored the version, counted independently of the places
     */
    PutOutcome.Written written(WriteResult.Written version, NodeId coordinator, int hints, int nodes) {
        Invariants.check(nodes + Long.bitCount(formerOwners) >= needed, "an acknowledged put is on W distinct nodes");
        return new PutOutcome.Written(
                version.dot(),
                version.time(),
                version.context(),
                coordinator,
                copies,
                hints,
                version.siblings(),
                version.expiresMillis());
    }

    /**
     * The client's answer if the put ends as indeterminate.
     *
     * @param silent nodes that have not answered
     */
    PutOutcome.Indeterminate indeterminate(List<NodeId> silent) {
        String where = quorums.size() > 1 ? " of the old or of the new owners" : " nodes";
        String why = silent.isEmpty() ? "" : ", no answer from " + silent;
        String detail = "stored by " + acks() + " of " + needed + where + why + "; retry with the same idempotency key";
        return new PutOutcome.Indeterminate(acks(), needed, detail);
    }
}
