package dev.gramme.model.document;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;

/**
 * Decides what is left of a document when some of its concurrent versions have expired. A document expires as a whole,
 * and survives as a whole if a node has renewed it in time.
 *
 * <p>{@link #ended} finds the siblings to leave out of the merge. The other methods concern a <em>forced</em> expiry,
 * by which the background scan for expired items removes an item of a DynamoDB table that is stored as a document.
 */
public final class Expiry {
    /** The expiry of a document that {@link #now} has ended. It is in the past for every clock. */
    static final long FORCED_MILLIS = 1;

    private Expiry() {}

    /**
     * Returns a command that makes a document expire at once, unless it has changed since the client read it. A delete
     * would remove all that concurrent changes have not written. This leaves the content in place, so a concurrent
     * change keeps all of it. Older versions of Gramme take it for a renewal that extends nothing.
     */
    public static PutCommand now(Key key, GetOutcome.Read read, Bytes idempotencyKey, RequestOptions options) {
        Action expiry = Change.RENEWAL.asPatch(idempotencyKey).withExpiry(FORCED_MILLIS);
        return new PutCommand(key, read.versions().context(), read.versions().latestTime(), expiry, options)
                .withFound(read);
    }

    public static boolean isForcedBy(Action action) {
        return action.expiresMillis() == FORCED_MILLIS && Change.of(action).isRenewal();
    }

    /**
     * Whether the client has read the key, but none of these versions, so that its change is concurrent with them and
     * survives a forced expiry. A client without a context has read nothing, and counts as coming later. Otherwise its
     * change would revive all fields of the expired item.
     */
    static boolean isConcurrent(CausalContext seen, List<Version> versions) {
        return !seen.isEmpty() && versions.stream().noneMatch(version -> seen.covers(version.dot()));
    }

    /**
     * Returns the expired siblings whose content must not show in the unexpired ones. An expired sibling that shares
     * content with an unexpired one is not among them: both are versions of one document, which was renewed.
     */
    static List<Version> ended(VersionSet state, long wallMillis) {
        VersionSet unexpired = state.unexpired(wallMillis);
        // If all values have expired, there is no live one to protect: the merged document has expired as a whole.
        if (unexpired == state || unexpired.values().isEmpty()) {
            return List.of();
        }
        List<Document> left =
                unexpired.values().stream().map(DocumentState::documentOf).toList();
        ResentChanges resent = ResentChanges.of(state);
        return state.siblings().stream()
                .filter(sibling -> sibling.content().isExpired(wallMillis))
                .filter(sibling -> {
                    Document expired = DocumentState.documentOf(sibling);
                    return left.stream().noneMatch(other -> expired.sharesContentWith(other, resent));
                })
                .toList();
    }
}
