package dev.gramme.sim.history;

import dev.gramme.model.document.crdt.StoredChanges;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import dev.gramme.sim.engine.SimClock;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.DocumentChange.Kind;
import dev.gramme.sim.history.KeyMemory.Birth;
import dev.gramme.sim.history.KeyMemory.Copy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers questions about the versions of documents that nodes have stored. */
public final class StoredDocuments {
    private final Documents documents;
    private final Forgetting forgetting;
    private final PurgedStates purged;
    private final NodeTimes times;
    private final Map<Key, ModelledDocument> models = new HashMap<>();
    private long conversionNanos = Long.MAX_VALUE;

    StoredDocuments(Documents documents, Forgetting forgetting, PurgedStates purged, NodeTimes times) {
        this.documents = documents;
        this.forgetting = forgetting;
        this.purged = purged;
        this.times = times;
    }

    /** Returns the key's changes in the reference model. Call this only after the run. */
    public ModelledDocument modelOf(Key key) {
        return models.computeIfAbsent(key, first -> new ModelledDocument(documents, key, forgetting.memoryOf(key)));
    }

    /** Returns the reads that the reference model can't judge: those of documents that 0.9 has merged. */
    public List<Documents.Shown> unmodelledReads() {
        return documents.shown().stream()
                .filter(shown -> !modelOf(shown.read().key()).isComplete())
                .toList();
    }

    /** Whether a version has forgotten changes, and has had more actors than the stored form of 0.9 keeps sums of. */
    public boolean hasForgottenSums(Key key) {
        KeyMemory memory = forgetting.memoryOf(key);
        return memory.births().stream()
                .map(memory::logOf)
                .anyMatch(log -> !log.forgotten().isEmpty() && log.context().size() > 8);
    }

    public Stream<Version> versionsOf(Key key) {
        return forgetting.memoryOf(key).births().stream().map(Birth::version);
    }

    /** Notes that the cluster version has risen at the first node. */
    public void recordRise(long nowNanos) {
        conversionNanos = Math.min(conversionNanos, nowNanos);
    }

    /**
     * Returns whether some node had dropped a change from the document's log that this context does not cover. The
     * conversion of a document of 0.9 drops all.
     */
    public boolean isOutdated(Key key, CausalContext context, long untilNanos) {
        return forgetting
                .memoryOf(key)
                .logsUntil(untilNanos)
                .anyMatch(log -> !context.covers(
                        !log.isCurrentForm() && untilNanos >= conversionNanos ? log.context() : log.forgotten()));
    }

    /** Returns whether several nodes have applied the change, because a client or a node has sent it again. */
    public boolean isRepeated(DocumentChange change, long untilNanos) {
        return copiesOf(change, untilNanos).size() > 1;
    }

    /**
     * Returns whether a change has removed an element that it had read, although no name told who had added it.
     *
     * <p>Each attempt at a put without a context reads anew. A later one may keep the element, and remove the name of
     * the change that added it. If the first attempt was replaced meanwhile, the put's own name goes too when the
     * duplicates meet. {@link Documents#pastOf} then finds neither change, so only the remover's context can tell.
     */
    public boolean isRemovedWithoutName(String item, DocumentChange add, long untilNanos) {
        List<DocumentChange> all = documents.changesOf(add.write().key());
        List<Copy> keeping = all.stream()
                .filter(put -> put.mayKeep(item, add) && put.write().hasReadAgain() && isRepeated(put, untilNanos))
                .flatMap(put -> copiesOf(put, untilNanos).stream())
                .toList();
        return all.stream()
                .filter(other ->
                        other.removes(item) && !copiesOf(other, untilNanos).isEmpty())
                .flatMap(other -> other.write().contexts().stream())
                .anyMatch(read -> hasAny(read, keeping) && hasAny(read, copiesOf(add, untilNanos)));
    }

    /**
     * Returns why the read may show fields that a put or delete has not edited as its client had read them; else null.
     */
    public @Nullable Excuse excuseForRewriting(DocumentChange change, Read read) {
        List<Copy> copies = replacesOwnRead(change) ? copiesOf(change, read.answeredNanos()) : List.of();
        if (copies.isEmpty()) {
            return null;
        }
        long comparedNanos =
                copies.stream().mapToLong(copy -> copy.birth().atNanos()).max().orElseThrow();
        return excuseForStartingAnew(change, comparedNanos);
    }

    /** A put writes a new document if the one that its client had read has expired, or was deleted and purged. */
    private @Nullable Excuse excuseForStartingAnew(DocumentChange put, long untilNanos) {
        Key key = put.write().key();
        List<DocumentChange> kept = documents.changesOf(key).stream()
                .filter(other -> put.kept().contains(other.write().name()))
                .toList();
        if (kept.stream().anyMatch(other -> mayHaveExpired(other, untilNanos))) {
            return Excuse.DOCUMENT_EXPIRED;
        }
        boolean isPurged = purged.versions(key, untilNanos).stream()
                .map(tombstone -> StoredChanges.of(tombstone).context())
                .anyMatch(gone -> kept.stream().anyMatch(other -> hasAny(gone, copiesOf(other, untilNanos))));
        return isPurged ? Excuse.RETRY_FORGOTTEN : null;
    }

    private static boolean replacesOwnRead(DocumentChange change) {
        return (change.kind() == Kind.PUT || change.kind() == Kind.DELETE)
                && change.write().hasOwnContext();
    }

    /** Returns whether some node may have seen a version with this change as expired by this time. */
    public boolean mayHaveExpired(DocumentChange change, long untilNanos) {
        Key key = change.write().key();
        List<DocumentChange> all = documents.changesOf(key);
        if (all.stream().allMatch(each -> each.write().ttlSeconds() == 0)) {
            return false;
        }
        List<Copy> copies = copiesOf(change, untilNanos);
        KeyMemory memory = forgetting.memoryOf(key);
        return memory.births().stream()
                .filter(birth -> birth.atNanos() <= untilNanos
                        && birth.version().content().expiresMillis() != 0
                        && hasAny(memory.logOf(birth).context(), copies))
                .anyMatch(birth -> mayHaveExpired(birth, untilNanos));
    }

    private boolean mayHaveExpired(Birth version, long untilNanos) {
        long leftMillis = SimClock.elapsedMillisAt(version.version().content().expiresMillis())
                - untilNanos / Timeline.MILLI
                - NodeTimes.ROUNDING_MILLIS;
        return leftMillis <= 0
                || times.during(null, version.atNanos(), untilNanos).anyMatch(time -> time.aheadMillis() >= leftMillis);
    }

    private List<Copy> copiesOf(DocumentChange change, long untilNanos) {
        return forgetting.memoryOf(change.write().key()).copiesOf(change.write().name()).stream()
                .filter(copy -> copy.birth().atNanos() <= untilNanos)
                .toList();
    }

    private static boolean hasAny(CausalContext context, List<Copy> copies) {
        return copies.stream().map(Copy::dot).anyMatch(context::covers);
    }
}
