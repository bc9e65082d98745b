package dev.gramme.protocol.erasure;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.document.Expiry;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.document.crdt.RemovedFields;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.changes.StoredEvents;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.RetiredBuckets;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.deletion.StoredDeletes;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.index.ExpiredSiblings;
import dev.gramme.protocol.index.PassMarkers;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.protocol.transaction.TransactionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds the <em>remains</em> in the current state of a key: bytes of something that was deleted, replaced or had
 * expired before a round began. It also tells how to get rid of those that nothing needs any more. Immutable.
 *
 * @param beganMillis when the round began
 * @param purgeAgeMillis how long tombstones stay, which is also how long retries may come
 */
public record KeyRemains(ClusterState cluster, long beganMillis, long purgeAgeMillis) {
    /** A transaction ends its status after its writes, and after its answer, but within the longest timeout. */
    private static final long TRANSACTION_MILLIS = RequestOptions.MAX_TIMEOUT_MILLIS;

    private long retryMillis() {
        return Math.min(purgeAgeMillis, RetryWindow.DAY_MILLIS);
    }

    private long forgetsBeforeMillis() {
        return beganMillis - retryMillis();
    }

    public List<Hold> in(Key key, VersionSet state) {
        Found found = new Found(key, new ArrayList<>(0));
        switch (key.bucket()) {
            case ChangeStream.PAGES -> state.values().forEach(page -> inPage(new StoredEvents(page), found));
            case Catalogue.TRANSACTIONS -> state.values().forEach(status -> inTransaction(status, found));
            case Catalogue.AGREEMENTS -> {}
            default -> inClientState(state, found);
        }
        return found.holds.stream()
                .filter(hold -> hold.sinceMillis() < beganMillis)
                .toList();
    }

    private record Found(Key key, List<Hold> holds) {
        void add(Hold.Cause cause, long sinceMillis, long untilMillis) {
            String bucket = Objects.requireNonNullElse(Entries.indexedBucketOf(key.bucket()), key.bucket());
            holds.add(new Hold(cause, Entries.isHidden(bucket) ? "" : bucket, sinceMillis, untilMillis));
        }
    }

    /** When a tombstone of this time is due for its purge; 0 if purges are off. */
    private long purgedMillis(long millis) {
        return purgeAgeMillis >= PurgeLimits.NEVER ? 0 : millis + purgeAgeMillis;
    }

    private void inPage(StoredEvents events, Found found) {
        found.add(Hold.Cause.STREAM_EVENTS, events.oldestMillis(), purgedMillis(events.retainedUntilMillis()));
    }

    private void inTransaction(Version version, Found found) {
        if (TransactionStatus.Stored.decode(found.key, version).status().holdsClientData()) {
            long expiresMillis = version.content().expiresMillis();
            found.add(
                    Hold.Cause.TRANSACTIONS,
                    millisOf(version) - TRANSACTION_MILLIS,
                    expiresMillis == 0 ? 0 : purgedMillis(expiresMillis));
        }
    }

    private void inClientState(VersionSet state, Found found) {
        String bucket = found.key.bucket();
        if (PassMarkers.isMarker(found.key)) {
            return;
        }
        if (!state.values().isEmpty() && isDropped(bucket)) {
            found.add(Hold.Cause.DROPPED_DATA, /* sinceMillis= */ 0, /* untilMillis= */ 0);
        }
        inSiblings(state, found);
        inHiddenSiblings(state, found);
        RemovedFields.timesIn(state, cluster.policy(found.key))
                .forEach(millis -> found.add(
                        Hold.Cause.REMOVED_FIELDS,
                        millis,
                        millis == RemovedFields.UNKNOWN ? 0 : millis + retryMillis()));
        if (state.register() != null) {
            StrongKeyMachine.timesOfResults(state, cluster.retryWindow())
                    .forEach(millis -> found.add(Hold.Cause.RETRY_RESULTS, millis, millis + resultMillis()));
            if (UnsentChanges.areIn(state)) {
                List<ValueChange> unsent = unsentIn(found.key, state);
                found.add(
                        Hold.Cause.STREAM_EVENTS,
                        unsent.isEmpty() ? 0 : StoredEvents.millisOf(unsent.getFirst()),
                        /* untilMillis= */ 0);
            }
        }
        if (bucket.equals(BackgroundDelete.JOBS_BUCKET)) {
            long doneMillis = state.values().stream()
                    .mapToLong(status -> status.content().expiresMillis())
                    .max()
                    .orElse(0);
            new StoredDeletes(found.key, state)
                    .beganMillis()
                    .forEach(millis ->
                            found.add(Hold.Cause.BULK_DELETES, millis, doneMillis == 0 ? 0 : purgedMillis(doneMillis)));
        }
    }

    private long resultMillis() {
        return Math.max(
                retryMillis(),
                cluster.retryWindow().strongMillis() + cluster.retryWindow().skewMillis());
    }

    private boolean isDropped(String bucket) {
        return RetiredBuckets.isRetired(bucket, cluster)
                || cluster.bucket(bucket).isBeingDropped()
                || (Entries.indexedBucketOf(bucket) != null && Entries.isDropped(bucket, cluster));
    }

    /** The name of a key without a live value counts from its last tombstone or expiry, and a value from its own. */
    private void inSiblings(VersionSet state, Found found) {
        if (state.siblings().isEmpty() || DocumentState.outlastsSiblings(state, beganMillis)) {
            return;
        }
        long lastMillis = 0;
        long firstExpiryMillis = Long.MAX_VALUE;
        for (Version sibling : state.siblings()) {
            long endMillis = endMillis(sibling, state);
            lastMillis = Math.max(lastMillis, endMillis);
            if (!sibling.content().tombstone() && !sibling.content().isStub()) {
                firstExpiryMillis = Math.min(firstExpiryMillis, endMillis);
            }
        }
        if (lastMillis < beganMillis) {
            found.add(Hold.Cause.TOMBSTONES, Math.min(lastMillis, firstExpiryMillis), purgedMillis(lastMillis));
        } else if (firstExpiryMillis < beganMillis) {
            found.add(Hold.Cause.EXPIRED_SIBLINGS, firstExpiryMillis, /* untilMillis= */ 0);
        }
    }

    /**
     * The bucket was switched to a policy that shows one sibling, at some time after the others were written. A strong
     * key's first proposal moves them to lost-and-found. Under last-write-wins they wait for a write: if this node had
     * missed a switch back, it would drop siblings that readers see.
     */
    private void inHiddenSiblings(VersionSet state, Found found) {
        ConflictPolicy policy = cluster.policy(found.key);
        boolean isStrong = policy == ConflictPolicy.STRONG;
        if (state.siblings().size() < 2 || !(isStrong || policy == ConflictPolicy.LAST_WRITE_WINS)) {
            return;
        }
        Version shown = isStrong
                ? StrongKeyMachine.versionOf(state)
                : state.applyPolicy(policy).siblings().getFirst();
        for (Version value : state.values()) {
            if (!value.dot().equals(shown.dot())
                    && !value.content().equals(shown.content())
                    && !value.content().isStub()) {
                found.add(Hold.Cause.HIDDEN_SIBLINGS, millisOf(value), isStrong ? millisOf(value) + retryMillis() : 0);
            }
        }
    }

    private static long endMillis(Version sibling, VersionSet state) {
        if (sibling.dot().equals(Register.NEVER_WRITTEN)) {
            return Math.max(
                    millisOf(sibling),
                    HybridLogicalClock.millis(Register.of(state).promised().time()));
        }
        long expiresMillis = sibling.content().expiresMillis();
        if (sibling.content().tombstone() || expiresMillis == Expiry.FORCED_MILLIS) {
            return millisOf(sibling);
        }
        return expiresMillis == 0 ? Long.MAX_VALUE : expiresMillis;
    }

    private static long millisOf(Version version) {
        return HybridLogicalClock.millis(version.time());
    }

    private List<ValueChange> unsentIn(Key key, VersionSet state) {
        return new UnsentChanges(state, cluster.bucket(key.bucket()))
                .oldest(StrongKeyMachine.versionOf(state), /* maxBytes= */ 0)
                .changes();
    }

    /**
     * Returns an equivalent state without the remains that each owner can forget alone; the same object if there are
     * none. Readers see no difference, so it causes no index update and no event.
     */
    public VersionSet forgotten(Key key, VersionSet state) {
        if (state.register() != null || cluster.policy(key) == ConflictPolicy.STRONG) {
            return state;
        }
        VersionSet revised = RemovedFields.forget(state, cluster.policy(key), forgetsBeforeMillis(), beganMillis);
        // A purge never takes an expired value that has a live sibling, and a small one gets no stub by itself.
        long expiredMillis = forgetsBeforeMillis() - cluster.retryWindow().skewMillis();
        if (revised.siblings().size() == 1
                || ExpiredSiblings.areNeededByIndex(revised, cluster.bucket(key.bucket()), expiredMillis)) {
            return revised;
        }
        List<Version> siblings = revised.siblings().stream()
                .map(sibling -> sibling.content().isExpired(expiredMillis) ? Stub.ofAnySize(sibling) : sibling)
                .toList();
        return siblings.equals(revised.siblings())
                ? revised
                : new VersionSet(revised.context(), siblings, revised.replaced());
    }

    /** Returns the request by which one owner has all of them forget the other remains; null if none is due. */
    public @Nullable PutCommand command(Key key, VersionSet state) {
        if (key.bucket().equals(BackgroundDelete.JOBS_BUCKET)) {
            return new StoredDeletes(key, state).withoutOver(forgetsBeforeMillis());
        }
        if (key.bucket().equals(ChangeStream.PAGES)) {
            return state.latestValue() instanceof Version page
                    ? new StoredEvents(page).successor(key, beganMillis)
                    : null;
        }
        // A proposal would postpone the purge of a key without a value, and that takes all its remains anyway.
        if (cluster.policy(key) != ConflictPolicy.STRONG
                || state.unexpired(beganMillis).values().isEmpty()) {
            return null;
        }
        OptionalLong lastResult =
                StrongKeyMachine.timesOfResults(state, cluster.retryWindow()).max();
        boolean isDue = (lastResult.isPresent() && lastResult.getAsLong() + resultMillis() < beganMillis)
                || (UnsentChanges.areIn(state) && unsentIn(key, state).isEmpty())
                || (!Register.isProposed(state) && hasOldRemains(key, state));
        return isDue
                ? new PutCommand(
                                key,
                                CausalContext.EMPTY,
                                /* seenTime= */ 0,
                                Action.Trim.OLD_RESULTS,
                                RequestOptions.DEFAULT)
                        .withMode(Preconditions.NONE)
                : null;
    }

    /** The key's first proposal keeps only the latest value from before its bucket was strong, as plain JSON. */
    private boolean hasOldRemains(Key key, VersionSet state) {
        return in(key, state).stream().anyMatch(hold -> hold.sinceMillis() < forgetsBeforeMillis());
    }
}
