package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentLimits;
import dev.gramme.model.document.Leaf;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.document.compat.PreviousContent;
import dev.gramme.model.document.compat.PreviousState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.DotRange;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.ResentWrites;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to documents for the rest of the store: it merges the siblings of a key into one {@link Document}.
 * Readers get its JSON from {@link #resolve}. The coordinator of a write calls {@link #of}, applies the changes with
 * {@link #with}, and stores the {@link #content} as a version that replaces the merged siblings.
 *
 * <p>Ordinary JSON that was written before the bucket had the policy {@code merge} counts as a document. Any other
 * value is called <em>plain</em> here. It stays a sibling of the document until a client that has read it replaces it.
 * As long as no sibling has the form of 1.0, readers get what {@link PreviousState} shows, so that all members agree.
 *
 * <p>A deleted document is a tombstone that still has its history, so that it can be merged with concurrent changes.
 */
public final class DocumentState implements WritableDocument {
    private final VersionSet state;
    private final Document document;
    private final List<Version> plain;

    /** The dots that the conversion has given to unsettled writes of 0.9. */
    private final List<Dot> derived;

    private SortedMap<String, String> metadata;
    private @Nullable Bytes encoded;

    private DocumentState(VersionSet state, Document document, List<Version> plain, List<Dot> derived) {
        this.state = state;
        this.document = document;
        this.plain = plain;
        this.derived = derived;
        this.metadata =
                latest() instanceof Version latest ? latest.content().userMetadata() : Collections.emptySortedMap();
    }

    /** Merges the siblings as readers saw them at the time of the latest write. */
    public static DocumentState of(VersionSet state) {
        return of(state, HybridLogicalClock.millis(state.latestTime()));
    }

    /** @param wallMillis matters only for siblings of earlier versions, each of which has an expiry of its own */
    public static DocumentState of(VersionSet state, long wallMillis) {
        List<Receipt> resent = state.replaced().resent().entries().stream()
                .map(entry -> Receipt.of(entry.write()))
                .toList();
        Document document = new Document();
        for (Version sibling : state.siblings()) {
            if (DocumentCodec.isFormatOf(sibling.content())) {
                document = Merge.of(
                        document, DocumentCodec.decode(sibling.content().value()), resent);
            }
        }
        VersionSet earlier = earlierSiblings(state);
        List<Version> plain = List.of();
        List<Dot> derived = List.of();
        if (!earlier.siblings().isEmpty()) {
            PreviousState previous = PreviousState.ofSome(earlier, wallMillis);
            plain = earlier.siblings().stream()
                    .filter(one -> previous.isPlain(one.dot()))
                    .toList();
            PreviousContent content = previous.export();
            derived = content.derived().values().stream().map(Stamp::dot).toList();
            document = Merge.of(document, Conversion.of(previous, content), resent);
        }
        document.cover(state.context());
        return new DocumentState(state, document, plain, derived);
    }

    private static VersionSet earlierSiblings(VersionSet state) {
        return new VersionSet(
                state.context(),
                state.siblings().stream()
                        .filter(one -> !DocumentCodec.isFormatOf(one.content()))
                        .toList(),
                state.replaced());
    }

    /** Whether a sibling has the stored form of 1.0. */
    public static boolean hasCurrentForm(VersionSet state) {
        for (int i = 0; i < state.siblings().size(); i++) {
            if (DocumentCodec.isFormatOf(state.siblings().get(i).content())) {
                return true;
            }
        }
        return false;
    }

    Document document() {
        return document;
    }

    List<Dot> derived() {
        return derived;
    }

    private @Nullable Version latest() {
        return state.values().stream()
                .filter(value -> !isPlain(value.dot()))
                .reduce((one, other) -> other.isLaterThan(one) ? other : one)
                .orElse(null);
    }

    /** Whether this sibling is not JSON, and so not part of the document. */
    public boolean isPlain(Dot sibling) {
        return plain.stream().anyMatch(value -> value.dot().equals(sibling));
    }

    /** Whether the state has a document that remembers an earlier attempt of the change. */
    public static boolean remembers(VersionSet state, Action change) {
        if (!hasCurrentForm(state)) {
            return PreviousState.remembers(state, change);
        }
        long keyHash = WritableDocument.keyHash(change);
        return keyHash != 0
                && (findResent(state, keyHash) != null
                        || PreviousState.remembers(earlierSiblings(state), change)
                        || state.siblings().stream()
                                .map(Version::content)
                                .anyMatch(one ->
                                        DocumentCodec.isFormatOf(one) && DocumentCodec.hasKey(one.value(), keyHash)));
    }

    private static @Nullable Receipt findResent(VersionSet state, long keyHash) {
        return recentlyResent(state)
                .filter(receipt -> receipt.keyHash() == keyHash)
                .findFirst()
                .orElse(null);
    }

    /** Leaves out changes from more than a day before the latest, because their idempotency keys may be reused. */
    private static Stream<Receipt> recentlyResent(VersionSet state) {
        long oldestTime = state.latestTime() - HybridLogicalClock.firstOf(RetryWindow.DAY_MILLIS);
        return state.replaced().resent().entries().stream()
                .map(ResentWrites.Entry::write)
                .filter(write -> write.time() >= oldestTime)
                .map(Receipt::of);
    }

    @Override
    public @Nullable Attempt find(Action change) {
        long keyHash = WritableDocument.keyHash(change);
        if (keyHash == 0) {
            return null;
        }
        List<Receipt> receipts = document.journal.find(key -> key == keyHash);
        Receipt found = receipts.isEmpty() ? findResent(state, keyHash) : receipts.getLast();
        return found == null
                ? null
                : new Attempt(found.dot(), found.stamp().time(), found.digest() != WritableDocument.digest(change));
    }

    @Override
    public long forgottenTime() {
        return document.journal.droppedTime;
    }

    @Override
    public long earliestNextTime() {
        return document.latestTime + 1;
    }

    @Override
    public long expiresMillis() {
        return document.root.isEmpty() ? 0 : Lifetime.orZero(document.lifetime.expiresMillis());
    }

    @Override
    public CausalContext contextOfWrite(CausalContext seen, @Nullable CausalContext unexpired) {
        // A conversion may have added dots that the key's context lacks, and that a client therefore can't name.
        CausalContext all = seen;
        if (!seen.isEmpty() && seen.covers(document.forgotten.intersection(state.context()))) {
            all = seen.join(seen.covers(state.context()) ? document.context : document.forgotten);
        }
        return unexpired == null ? all : all.intersection(document.context.join(unexpired));
    }

    @Override
    public boolean covers(CausalContext seen) {
        return document.context.covers(seen);
    }

    @Override
    public CausalContext writerContext(CausalContext seen, Dot change) {
        CausalContext before = document.context;
        if (before.covers(change)) {
            List<Entry> later = document.journal.latest(entry ->
                    entry.dot().equals(change) || entry.undo().context().covers(change));
            if (later.isEmpty() || !later.getLast().dot().equals(change)) {
                return seen.withDot(change);
            }
            before = later.getLast().undo().context();
        }
        long previous = Math.min(before.counterOf(change.actor()), change.counter() - 1);
        return seen.withRanges(List.of(new DotRange(change.actor(), previous + 1, change.counter())));
    }

    @Override
    public CausalContext replacedBy(Action action, CausalContext seen, long wallMillis) {
        boolean isWhole = !plain.isEmpty() && Change.isWhole(action);
        List<Dot> staying = plain.stream()
                .filter(value -> !value.content().isExpired(wallMillis) && !(isWhole && seen.covers(value.dot())))
                .map(Version::dot)
                .toList();
        // The document may also cover what the client of an unsettled write had read. The versions with those dots can
        // hold further changes, so they must be merged when they arrive, and not be dropped.
        return state.context().withDots(derived).withoutDots(staying);
    }

    @Override
    public List<ReplacedWrite> mergedDuplicates() {
        return List.of();
    }

    /** Changes this object, and returns it. It is useless after a refusal. */
    @Override
    public DocumentState with(List<Asked> asked, CausalContext seen, long time, RetryWindow window, long wallMillis) {
        List<Edit> edits = new ArrayList<>();
        boolean onlyRemoves = true;
        for (Asked one : asked) {
            Change change = Change.of(one.action());
            onlyRemoves &= change.onlyRemoves();
            DocumentLimits.checkContext(change, seen, state.context());
            if (!change.isWhole()
                    && document.isOver(wallMillis)
                    && plain.stream().anyMatch(value -> !value.content().isExpired(wallMillis))) {
                throw RefusedChangeException.notJson("");
            }
            NewChange next = new NewChange(document, one, change, seen, new Stamp(one.dot(), time), wallMillis);
            if (change.isReadModifyWrite() || next.startsDocument()) {
                metadata = WritableDocument.metadataOf(one.action());
            }
            edits.add(next.apply());
        }
        document.forgetOld(window, wallMillis, recentlyResent(state).toList());
        encoded = DocumentCodec.encode(document);
        if (encoded.size() > DocumentLimits.MAX_STORED_BYTES) {
            document.forgetAll();
            encoded = DocumentCodec.encode(document);
        }
        if (!onlyRemoves) {
            Limits.check(document.root, DocumentCodec.json(encoded), encoded.size(), edits);
        }
        return this;
    }

    @Override
    public Content content() {
        Bytes bytes = encoded == null ? DocumentCodec.encode(document) : encoded;
        return document.root.isEmpty()
                ? new Content(/* tombstone= */ true, bytes, Content.DOCUMENT, Collections.emptySortedMap(), Bytes.EMPTY)
                : new Content(/* tombstone= */ false, bytes, Content.DOCUMENT, metadata, Bytes.EMPTY, expiresMillis());
    }

    /** Returns the state as readers saw it at the time of its latest write, which is the same on all nodes. */
    public static VersionSet resolve(VersionSet state, ConflictPolicy policy) {
        return resolve(state, policy, HybridLogicalClock.millis(state.latestTime()));
    }

    /**
     * Returns the state as readers see it: a document is one version with ordinary JSON, and values that are not JSON
     * are its siblings. In a bucket that no longer merges documents, each version of one is a sibling.
     */
    public static VersionSet resolve(VersionSet state, ConflictPolicy policy, long wallMillis) {
        if (!hasCurrentForm(state)) {
            return PreviousState.resolve(state, policy, wallMillis);
        }
        // Usually there is nothing to merge, and the stored JSON is taken without decoding the history.
        List<Version> shown = policy == ConflictPolicy.MERGE && state.siblings().size() > 1
                ? of(state, wallMillis).shown()
                : state.resolve(policy).siblings().stream()
                        .map(DocumentState::shown)
                        .toList();
        return new VersionSet(state.context(), shown, state.replaced()).resolve(policy);
    }

    private static Version shown(Version version) {
        Content content = version.content();
        if (!DocumentCodec.isFormatOf(content)) {
            return content.isOfDocument() ? PreviousState.shown(version) : version;
        }
        return showing(version, DocumentCodec.json(content.value()), content.userMetadata(), content.expiresMillis());
    }

    private List<Version> shown() {
        Version latest = Objects.requireNonNullElse(latest(), state.siblings().getLast());
        Bytes json = Bytes.utf8(Shown.of(document.root).json());
        if (json.isEmpty() && !plain.isEmpty()) {
            return plain;
        }
        return Stream.concat(
                        Stream.of(showing(latest, json, metadata, expiresMillis())),
                        plain.stream().filter(value -> !value.dot().equals(latest.dot())))
                .sorted(Comparator.comparing(Version::dot))
                .toList();
    }

    private static Version showing(
            Version version, Bytes json, SortedMap<String, String> metadata, long expiresMillis) {
        Content content = json.isEmpty()
                ? Content.delete()
                : new Content(/* tombstone= */ false, json, PlainDocument.JSON, metadata, Bytes.EMPTY, expiresMillis);
        return new Version(version.dot(), version.time(), content, version.contiguous());
    }

    /**
     * Returns the state as readers see it from its latest write on. That is one form, unless it has siblings of earlier
     * versions that expire separately. Each form then expires when the next one begins.
     */
    public static List<VersionSet> formsOverTime(VersionSet state, ConflictPolicy policy) {
        return policy == ConflictPolicy.MERGE && state.siblings().size() > 1
                ? PreviousState.formsOverTime(
                        earlierSiblings(state), state.latestTime(), millis -> resolve(state, policy, millis))
                : List.of(resolve(state, policy));
    }

    /**
     * Whether concurrent versions merge into a document that has not expired by this time. Each of them alone may have,
     * because the change that has extended the expiry can be in a tombstone.
     */
    public static boolean outlastsSiblings(VersionSet state, long wallMillis) {
        return state.siblings().size() > 1
                && hasCurrentForm(state)
                && !of(state, wallMillis).document.isOver(wallMillis);
    }

    /**
     * Returns the changes whose content a read of a document has shown; null unless it has hidden expired content. The
     * read's context covers that content too, so that the client's PUT replaces it. But the PUT must not be compared
     * with it, or the fields that both happen to have would look unchanged, and be lost with the expired content.
     */
    public static @Nullable CausalContext unexpiredIn(GetOutcome.Read read) {
        if (!hasCurrentForm(read.replicaState())) {
            return PreviousState.unexpiredIn(read);
        }
        return read.visible().values().isEmpty() && !read.versions().values().isEmpty() ? CausalContext.EMPTY : null;
    }

    /**
     * Returns the dots of the changes that a document remembers from after a hybrid logical time. A restore asks this
     * with the time of its backup. If the backup covers such a dot, a node has issued it twice, and a merge would drop
     * the later change.
     */
    public static Stream<Dot> changesAfter(Version version, long time) {
        if (!DocumentCodec.isFormatOf(version.content())) {
            return PreviousState.changesAfter(version, time);
        }
        Document document = DocumentCodec.decode(version.content().value());
        List<Stamp> stamps = new ArrayList<>();
        document.journal.find(any -> true).forEach(receipt -> stamps.add(receipt.stamp()));
        document.root.forEach(
                "",
                (path, field) -> field.parts.stream()
                        .filter(part -> !part.kind().isMark())
                        .forEach(part -> stamps.add(part.written())));
        return stamps.stream().filter(stamp -> stamp.time() > time).map(Stamp::dot);
    }

    /** Returns what is at a path; null if nothing is. */
    @Nullable
    Shown at(String path) {
        Field field = document.root.at(path);
        return field.isEmpty() ? null : Shown.of(field);
    }

    /** Returns the values that concurrent ones hide, as JSON, by the JSON Pointers of their fields. */
    public SortedMap<String, List<String>> conflicts() {
        SortedMap<String, List<String>> conflicts = new TreeMap<>();
        document.root.forEach("", (path, field) -> {
            List<String> hidden = Shown.of(field).hidden();
            if (!hidden.isEmpty()) {
                conflicts.put(Leaf.pointer(path), hidden);
            }
        });
        return conflicts;
    }
}
