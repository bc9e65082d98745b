package dev.gramme.storage.partition.names;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.LargeStateException;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.sstable.Section;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.Sstable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a listing, in the order of names. It merges the memtable with the SSTables of the file, each of
 * which keeps keys and records apart. If several have the same name, the newest one wins.
 */
public final class KeyPageScan {
    /** A page ends when it has looked at this much. */
    public static final int PAGE_BYTES = 128 << 10;
    /** Each key counts as at least this much. */
    private static final int KEY_BYTES = 32;

    /**
     * The parameters of {@link ReplicaStore#list}.
     *
     * @param maxStateBytes a page that needs a larger state of a record fails with a {@link LargeStateException}
     */
    public record Request(KeyRange range, int maxKeys, boolean withStates, long wallMillis, int maxStateBytes) {
        public void checkStateBytes(int bytes) {
            if (bytes > maxStateBytes) {
                throw new LargeStateException();
            }
        }
    }

    private final Request request;
    private final Direction direction;
    private final byte[] prefix;
    private final GapFinder gaps;
    /** For each section, the newest first. */
    private final List<NameSource> sources = new ArrayList<>();

    private final List<KeyPage.ListedKey> listed = new ArrayList<>();
    private byte[] position;
    private long bytes;

    /** @param memtable returns the memtable's names that belong in a section */
    public KeyPageScan(
            Request request, Function<Section, NameSource> memtable, @Nullable Snapshot file, Gaps.Visit visit) {
        KeyRange range = request.range;
        this.request = request;
        this.direction = Direction.of(range);
        this.prefix = IndexKeys.prefix(range.bucket(), range.prefix());
        this.position = IndexKeys.of(range.bucket(), range.start());
        this.gaps = new GapFinder(visit, range, position, request.wallMillis);

        for (Section section : Gap.Scope.of(range).sections()) {
            sources.add(memtable.apply(section));
            if (file != null) {
                addSstables(file, section);
            }
        }
    }

    /** Leaves out the SSTables that are known to have no name in the range. */
    private void addSstables(Snapshot file, Section section) {
        KeyRange range = request.range;
        byte[] lowest = IndexKeys.of(range.bucket(), FullName.of(range.prefix()));
        SstableNames.Prefix wanted = new SstableNames.Prefix(section.key(prefix), lowest);
        for (Sstable sstable : file.sstables()) {
            if (range.isOfOneKey() ? sstable.mayHaveRecordsOf(lowest) : !sstable.isKnownEmpty(wanted.key())) {
                sources.add(new SstableNames(file, sstable, section, request, wanted));
            }
        }
    }

    /** @param maxBytes from 1 to {@link #PAGE_BYTES} */
    public KeyPage read(int maxBytes) {
        FullName last = null;
        while (true) {
            boolean isFull = listed.size() >= request.maxKeys || bytes >= maxBytes;
            // A full page only looks whether any name follows. A jump would make each source seek for nothing.
            position = isFull ? position : gaps.skip(position);
            byte[] next = nextName();
            FullName name = next != null && IndexKeys.startsWith(next, prefix) ? IndexKeys.name(next) : null;
            if (next == null || name == null || !request.range.contains(name)) {
                // The listing has no more names. If the gap reached to the end of the range, each append to an empty
                // queue would have to split it, so it ends with its last hidden name.
                gaps.endAt(position);
                return new KeyPage(listed, null);
            }
            if (isFull) {
                gaps.endAt(direction.before(next));
                return new KeyPage(listed, last);
            }
            listIfVisible(next, name);
            last = name;
            position = direction.after(next);
        }
    }

    /** How many entries of the memtable and the SSTables the page has read. */
    public int entriesRead() {
        return sources.stream().mapToInt(NameSource::entriesRead).sum();
    }

    private byte @Nullable [] nextName() {
        byte[] first = null;
        for (NameSource source : sources) {
            byte[] next = source.next(position);
            if (next != null && (first == null || direction.precedes(next, first))) {
                first = next;
            }
        }
        return first;
    }

    private NameSource.@Nullable Stored newest(byte[] name) {
        for (NameSource source : sources) {
            if (source.get(name) instanceof NameSource.Stored stored) {
                return stored;
            }
        }
        return null;
    }

    private void listIfVisible(byte[] encoded, FullName name) {
        bytes += KEY_BYTES + name.sizeBytes();
        NameSource.Stored stored = newest(encoded);
        // No source has the name if a flush has just taken it from the memtable. The caller then discards this page.
        if (stored == null || stored.visibility() == Visibility.HIDDEN) {
            gaps.passedTombstone();
            return;
        }
        boolean isStateWanted = request.withStates && name.isRecord();
        Visibility visibility = stored.visibility();
        VersionSet state = VersionSet.EMPTY;
        if (isStateWanted || visibility == Visibility.UNCERTAIN) {
            state = Objects.requireNonNullElse(stored.state().get(), VersionSet.EMPTY);
            visibility = Visibility.of(state, request.wallMillis);
            // The state of a record lies beside its name, and any other one elsewhere in the file.
            bytes += (name.isRecord() ? 0 : ReplicaStore.LEAST_ENTRY_BYTES) + StateCodec.sizeHint(state);
        }
        if (visibility == Visibility.HIDDEN) {
            gaps.passedExpired(state);
            return;
        }
        gaps.listed(encoded);
        // Unless all siblings are live values, only a quorum read can tell whether the key is there. The index of keys
        // has no digests, so only records are listed with one.
        listed.add(new KeyPage.ListedKey(
                name,
                visibility == Visibility.VISIBLE,
                name.isRecord() ? stored.digest() : 0,
                isStateWanted ? state : null));
    }
}
