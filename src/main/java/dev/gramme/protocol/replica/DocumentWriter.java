package dev.gramme.protocol.replica;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.Expiry;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.document.compat.PreviousState;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.AttemptTimes;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies clients' changes to a document at the coordinator, and returns the new version for the caller to store. Each
 * version holds the whole document, and siblings can be merged. {@code seen} is the client's causal context.
 */
final class DocumentWriter {
    private final VersionMinter minter;
    private final DecodedDocuments decoded = new DecodedDocuments();

    DocumentWriter(VersionMinter minter) {
        this.minter = minter;
    }

    /**
     * Merges the siblings that this node holds, changes the result, and replaces the merged siblings by it. If the
     * document remembers an earlier attempt of a change, that change does nothing.
     *
     * @param commands changes of one key, in the order in which they came
     * @throws RefusedChangeException if the document does not allow one of the changes
     */
    VersionWriter.NewState change(
            List<PutCommand> commands, BucketProperties bucket, VersionSet before, boolean owned, EventContext event) {
        if (bucket.policy() != ConflictPolicy.MERGE) {
            // The node that the client asked has forwarded a change of a document, but this node does not know the
            // bucket's policy yet, for example because it has just lost its disk. Refuse, so that the request is
            // retried.
            throw new RefusedChangeException(
                    Failure.UNAVAILABLE, "this node has not heard yet that the bucket merges documents: try again");
        }
        WritableDocument document = state(commands, before, event);
        List<PutCommand> fresh = new ArrayList<>(commands.size());
        Map<Bytes, Action> byKey = new HashMap<>();
        WritableDocument.Attempt earlier = null;
        for (PutCommand command : commands) {
            WritableDocument.Attempt found = earlierAttempt(command, document);
            earlier = found == null ? earlier : found;
            // A change is fresh unless the document has it, it is a reminder, or it has come twice in this batch.
            if (found == null
                    && command.options().duplicate() != RequestOptions.Duplicate.REMINDER
                    && isFirstWithItsKey(command, byKey)) {
                refuseIfLate(command, document, before, event.now());
                fresh.add(minter.withRequestTime(command, bucket, event.now()));
            } else {
                event.out().count(MetricEvent.PUT_RETRY_COLLAPSED);
            }
        }
        if (!fresh.isEmpty()) {
            return changed(commands, fresh, document, before, owned, event);
        }
        // All commands are reminders of changes that the document no longer knows. A reminder never makes a version,
        // and there is no earlier attempt to answer with.
        if (earlier == null) {
            throw new RefusedChangeException(Failure.LATE_ATTEMPT, "the document has forgotten this change");
        }
        // All changes are retries, so the answer names the earlier attempt and the document stays as it is.
        VersionSet after = rememberingResent(before, commands, document, event);
        CausalContext context = document.writerContext(seenBy(commands, document), earlier.dot());
        return new VersionWriter.NewState(after, earlier.dot(), earlier.time(), context, document.expiresMillis());
    }

    private static CausalContext seenBy(List<PutCommand> commands, WritableDocument document) {
        return document.contextOfWrite(
                commands.getLast().seen(), commands.getLast().unexpired());
    }

    /** @param fresh those of the commands that the document does not know yet */
    private VersionWriter.NewState changed(
            List<PutCommand> commands,
            List<PutCommand> fresh,
            WritableDocument document,
            VersionSet before,
            boolean owned,
            EventContext event) {
        CausalContext seen = seenBy(commands, document);
        document.checkReach(fresh.getFirst().action(), seen);
        long expiredMillis = expiredUpTo(before, document, fresh.getFirst(), event.now());
        long time = fresh.stream()
                .mapToLong(command -> minter.time(command, before, event))
                .reduce(document.earliestNextTime(), Math::max);
        List<WritableDocument.Asked> minted = mint(fresh, before, owned, time, event);
        Dot dot = minted.getLast().dot();
        CausalContext replaced = document.replacedBy(fresh.getFirst().action(), seen, expiredMillis);
        VersionSet remembering =
                rememberingResent(before, commands, document, event).rememberingResent(document.mergedDuplicates());
        // If several clients' changes share this version, the counters just before its dot belong to the others. The
        // returned context must not cover those, so it adds only the one dot.
        CausalContext context = fresh.size() == 1 ? document.writerContext(seen, dot) : seen.withDot(dot);
        WritableDocument changed =
                document.with(minted, seen, time, event.cluster().retryWindow(), expiredMillis);
        Content content = changed.content();
        Version version = new Version(dot, time, content);
        VersionSet after = rememberingResent(remembering.put(replaced, version), commands, changed, event);
        if (changed instanceof PreviousState previous) {
            decoded.add(version, previous);
        }
        // A renewal that has found nothing must not be answered as if the document never expired.
        boolean isInVain =
                content.tombstone() && Change.of(fresh.getLast().action()).isRenewal();
        return new VersionWriter.NewState(
                after, dot, time, context, isInVain ? Expiry.FORCED_MILLIS : content.expiresMillis());
    }

    /**
     * Lets the key remember those of the commands that were resent, and that the document knows. A document keeps only
     * its latest changes, and another duplicate of these may still arrive.
     */
    private static VersionSet rememberingResent(
            VersionSet state, List<PutCommand> commands, WritableDocument document, EventContext event) {
        VersionSet after = state;
        for (PutCommand command : commands) {
            if (command.options().isResent()
                    && event.cluster().remembersResentWrites(command.key())
                    && document.entryOf(command.action()) instanceof ReplacedWrite entry) {
                after = after.rememberingResent(List.of(entry));
            }
        }
        return after;
    }

    /**
     * Returns the time up to which a change removes expired content. If this node's clock is unconfirmed and says that
     * content has expired, the clock may be wrong. A change of the whole document goes ahead, because it replaces that
     * content anyway. A partial change is refused: it can neither remove content that may be live, nor keep it, because
     * the change would then expire along with it.
     */
    private static long expiredUpTo(VersionSet before, WritableDocument document, PutCommand first, Now now) {
        boolean isInDoubt = !now.isConfirmed()
                && (!before.expired(now.wallMillis()).equals(before.expired(now.confirmedMillis()))
                        || (now.confirmedMillis() < document.expiresMillis()
                                && document.expiresMillis() <= now.wallMillis()));
        if (!isInDoubt) {
            return now.confirmedMillis();
        }
        if (!Change.isWhole(first.action())) {
            throw new RefusedChangeException(Failure.UNAVAILABLE, Now.NOT_CONFIRMED);
        }
        return now.wallMillis();
    }

    /** Merges the siblings in {@code before}, in the stored form that the next version will have. */
    private WritableDocument state(List<PutCommand> commands, VersionSet before, EventContext event) {
        // Another node may have learned first that the cluster version has risen.
        if (event.cluster().view().version().hasRisen()
                || DocumentState.hasCurrentForm(before)
                || commands.stream().anyMatch(command -> Change.hasExpiryRule(command.action()))) {
            return DocumentState.of(before, event.now().confirmedMillis());
        }
        PreviousState known =
                before.siblings().size() == 1 ? decoded.take(before.siblings().getFirst()) : null;
        return known != null ? known.storedIn(before) : PreviousState.of(before);
    }

    /** Gives each change a dot of its own, all of one actor: the context of the state covers them with the last one. */
    private List<WritableDocument.Asked> mint(
            List<PutCommand> commands, VersionSet before, boolean owned, long time, EventContext event) {
        long leadMillis = HybridLogicalClock.millis(time) - event.now().wallMillis();
        List<WritableDocument.Asked> minted;
        do {
            minted = commands.stream()
                    .map(command -> new WritableDocument.Asked(
                            minter.mint(command, before, owned, event.out()),
                            command.action(),
                            command.unexpired(),
                            command.options().ttlSeconds() != TimeToLive.BUCKET_DEFAULT,
                            TableBuckets.isReserved(command.key().bucket()),
                            leadMillis))
                    .toList();
            // Another loop of this node may have renewed the actor between two dots. Then mint them all again.
        } while (minted.getFirst().dot().actor() != minted.getLast().dot().actor());
        return minted;
    }

    private static WritableDocument.@Nullable Attempt earlierAttempt(PutCommand command, WritableDocument document) {
        WritableDocument.Attempt earlier = document.find(command.action());
        if (earlier != null && earlier.isOtherChange()) {
            throw reusedKey(command);
        }
        return earlier;
    }

    /** @param byKey the changes that share the version so far, to which a first one is added */
    private static boolean isFirstWithItsKey(PutCommand command, Map<Bytes, Action> byKey) {
        Action change = command.action();
        Action first = byKey.putIfAbsent(change.idempotencyKey(), change);
        if (first != null && WritableDocument.digest(first) != WritableDocument.digest(change)) {
            throw reusedKey(command);
        }
        return first == null;
    }

    private static RefusedChangeException reusedKey(PutCommand command) {
        return new RefusedChangeException(
                Failure.IDEMPOTENCY_KEY_REUSED,
                "the idempotency key was already used for a different change of " + command.key());
    }

    /** Refuses a hedged or retried change that is so old that the document may have applied and forgotten it. */
    private static void refuseIfLate(PutCommand command, WritableDocument document, VersionSet before, Now now) {
        if (command.options().attempt() instanceof AttemptTimes attempt) {
            // A document that remembers none of its changes may not know when it forgot them, and names the highest
            // time. None can be later than the key's last write, and without that bound every attempt would be refused.
            long forgottenTime = Math.min(document.forgottenTime(), before.latestTime());
            attempt.rejectionOfChange(forgottenTime, now.wallMillis()).ifPresent(late -> {
                throw new RefusedChangeException(Failure.LATE_ATTEMPT, late.reason());
            });
        }
    }
}
