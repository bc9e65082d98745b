package dev.gramme.model.document;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.RetryWindow;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The merged siblings of a key, as the coordinator of a change needs them. Each stored form has an implementation. */
public interface WritableDocument {
    /**
     * A change with the dot that its coordinator has minted for it.
     *
     * @param unexpired see {@link dev.gramme.model.request.ClientContext#unexpired}
     * @param hasTtl whether the request itself names a time to live
     * @param isItem whether the document is an item of a DynamoDB table
     * @param leadMillis how far the time of the change is ahead of this node's clock
     */
    record Asked(
            Dot dot,
            Action action,
            @Nullable CausalContext unexpired,
            boolean hasTtl,
            boolean isItem,
            long leadMillis) {
        public Asked(Dot dot, Action action) {
            this(dot, action, null, false, false, 0);
        }
    }

    /**
     * An earlier attempt of a change.
     *
     * @param isOtherChange whether the idempotency key was in fact used for a different change
     */
    record Attempt(Dot dot, long time, boolean isOtherChange) {}

    /** Returns the earlier attempt with the same idempotency key; null if the document remembers none. */
    @Nullable
    Attempt find(Action change);

    /**
     * Returns a hybrid logical time after which {@link #find} knows every change. A retry of an older change is
     * refused, because it might be applied a second time.
     */
    long forgottenTime();

    /** Returns the lowest hybrid logical time that the next change may have. */
    long earliestNextTime();

    /** When the document expires, in milliseconds since the epoch; 0 for never. */
    long expiresMillis();

    /**
     * Returns the context with which this node carries out a client's write. If the client's read has hidden expired
     * content that this node lacks, that content is left out. It needs no removal, because it has expired.
     */
    CausalContext contextOfWrite(CausalContext seen, @Nullable CausalContext unexpired);

    /** Whether the document has all these changes. */
    boolean covers(CausalContext seen);

    /**
     * Returns a client's context after its change, which is this document's next one or an earlier attempt. It also
     * covers the counters that the actor has spent on other keys, so a sole writer's context stays a vector.
     */
    CausalContext writerContext(CausalContext seen, Dot change);

    /**
     * Returns the siblings that the next version replaces. It contains the whole document. A value that is not JSON is
     * replaced only if it has expired, or if the client has read it and writes or deletes the whole key.
     */
    CausalContext replacedBy(Action action, CausalContext seen, long wallMillis);

    /**
     * Returns the attempts of resent changes that the siblings have brought together, if the key must remember them.
     */
    List<ReplacedWrite> mergedDuplicates();

    /**
     * Returns the document after changes that share a version. This object must not be used afterwards.
     *
     * @param asked with dots of the same actor
     * @param seen what the client has read
     * @param time of all the changes
     * @throws RefusedChangeException if the document does not allow one of the changes
     */
    WritableDocument with(List<Asked> asked, CausalContext seen, long time, RetryWindow window, long wallMillis);

    /** Returns the document as the content of the version that replaces all siblings. */
    Content content();

    /**
     * A PUT or DELETE applies to what its client has read, so a node that lacks some of that could only guess.
     *
     * @throws RefusedChangeException if the client must read again
     */
    default void checkReach(Action action, CausalContext seen) {
        if (!covers(seen) && Change.isWhole(action)) {
            throw new RefusedChangeException(Failure.READ_AGAIN, RefusedChangeException.OUT_OF_REACH);
        }
    }

    /** Returns the entry by which the key can remember a resent change; null if the document does not know it. */
    default @Nullable ReplacedWrite entryOf(Action change) {
        Attempt attempt = find(change);
        return attempt == null ? null : new ReplacedWrite(keyHash(change), attempt.time, attempt.dot, digest(change));
    }

    /** Returns 0 for a change without an idempotency key. */
    static long keyHash(Action change) {
        return change.idempotencyKey().isEmpty() ? 0 : ReplacedWrite.hash(change.idempotencyKey());
    }

    static short digest(Action change) {
        return (short) change.checksum().getValue();
    }

    static SortedMap<String, String> metadataOf(Action action) {
        return switch (action) {
            case Action.Put put -> put.content().metadata();
            case Action.Patch patch -> patch.metadata();
            case Action.ItemChange item -> Collections.emptySortedMap();
            case Action.Repeatable other -> Collections.emptySortedMap();
        };
    }
}
