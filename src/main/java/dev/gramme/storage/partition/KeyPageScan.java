package dev.gramme.storage.partition;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.run.EntryCursor;
import dev.gramme.storage.run.RunEntry;
import dev.gramme.storage.run.Section;
import dev.gramme.storage.run.Snapshot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a listing, in the order of names. It merges three sorted sources: a copy of the names in the
 * memtable ({@link RecentNames}); the file's index of keys without a sort key; and the file's records. If several have
 * the same name, the memtable wins. The page ends no later than the copy does, because the memtable may have changes
 * beyond it.
 */
final class KeyPageScan implements LayeredRead<KeyPage> {
    /** A page ends when it has looked at this much. */
    static final int PAGE_BYTES = 128 << 10;
    /** Each key counts as at least this much. */
    private static final int KEY_BYTES = 32;

    private final RecentNames recent;
    private final KeyRange range;
    private final int maxKeys;
    private final boolean withStates;
    private final long wallMillis;

    /** @param withStates whether the page has the states of its records */
    KeyPageScan(RecentNames recent, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        this.recent = recent;
        this.range = range;
        this.maxKeys = maxKeys;
        this.withStates = withStates;
        this.wallMillis = wallMillis;
    }

    /**
     * A name that the scan has come to.
     *
     * @param visibility as stored, without regard to the current time
     * @param digest of the state; only used for records
     * @param state reads the state, which may cost a disk access
     */
    private record Found(FullName name, Visibility visibility, long digest, Supplier<@Nullable VersionSet> state) {}

    /** One of the sources of names. */
    private static final class Walk {
        private final Supplier<@Nullable Found> following;
        private @Nullable Found current;

        Walk(Supplier<@Nullable Found> following) {
            this.following = following;
            this.current = following.get();
        }

        void pass(FullName name) {
            if (current != null && current.name.equals(name)) {
                current = following.get();
            }
        }
    }

    @Override
    public KeyPage with(@Nullable Snapshot file) {
        List<Walk> walks = new ArrayList<>(List.of(overMemtable()));
        if (file != null && !range.isOfOneKey()) {
            walks.add(over(file, Section.NAMES));
        }
        if (file != null && range.hasRecords()) {
            walks.add(over(file, Section.RECORDS));
        }
        return merge(walks);
    }

    private Walk overMemtable() {
        Iterator<Map.Entry<FullName, MemtableEntry>> entries = recent.iterator();
        return new Walk(() -> {
            if (!entries.hasNext()) {
                return null;
            }
            Map.Entry<FullName, MemtableEntry> next = entries.next();
            MemtableEntry entry = next.getValue();
            return new Found(next.getKey(), entry.visibility(), entry.digest(), entry::state);
        });
    }

    private Walk over(Snapshot file, Section section) {
        EntryCursor entries = file.cursor(section.key(IndexKeys.of(range.bucket(), range.start())), range.backwards());
        byte[] prefix = section.key(IndexKeys.prefix(range.bucket(), range.prefix()));
        return new Walk(() -> {
            RunEntry entry = entries.next();
            if (entry == null || !IndexKeys.startsWith(entry.key(), prefix)) {
                return null;
            }
            FullName name = IndexKeys.name(entry.name());
            if (section == Section.NAMES) {
                return new Found(
                        name,
                        entry.visibility(),
                        0,
                        () -> file.read(StateKeys.of(new Key(range.bucket(), name.key()))));
            }
            return range.contains(name)
                    ? new Found(name, entry.visibility(), entry.digest(), () -> file.state(entry))
                    : null;
        });
    }

    /** @param walks the first one counts if several have the same name */
    private KeyPage merge(List<Walk> walks) {
        List<KeyPage.ListedKey> listed = new ArrayList<>();
        FullName last = null;
        long bytes = 0;
        for (Found next = first(walks); next != null; next = first(walks)) {
            if (listed.size() >= maxKeys || bytes >= PAGE_BYTES || recent.endsBefore(next.name)) {
                return new KeyPage(listed, last);
            }
            bytes += add(next, listed);
            last = next.name;
            for (Walk walk : walks) {
                walk.pass(last);
            }
        }
        // The second argument is the name after which the next page begins; null if the listing is complete.
        return new KeyPage(listed, recent.isCut() ? last : null);
    }

    private @Nullable Found first(List<Walk> walks) {
        Found first = null;
        for (Walk walk : walks) {
            if (walk.current != null && (first == null || range.order().compare(walk.current.name, first.name) < 0)) {
                first = walk.current;
            }
        }
        return first;
    }

    /** Lists the name if readers may see it now. Returns the bytes that count towards {@link #PAGE_BYTES}. */
    private int add(Found found, List<KeyPage.ListedKey> listed) {
        boolean isRecord = found.name.isRecord();
        boolean isStateWanted = withStates && isRecord && found.visibility != Visibility.HIDDEN;
        Visibility visibility = found.visibility;
        int bytes = KEY_BYTES + found.name.sizeBytes();
        VersionSet state = null;
        if (isStateWanted || visibility == Visibility.UNCERTAIN) {
            state = found.state.get();
            visibility = state == null ? Visibility.HIDDEN : Visibility.of(state, wallMillis);
            // The state of a record lies beside its name, and any other one elsewhere in the file.
            bytes += (isRecord ? 0 : ReplicaStore.LEAST_ENTRY_BYTES) + (state == null ? 0 : StateCodec.sizeHint(state));
        }
        if (visibility != Visibility.HIDDEN) {
            listed.add(new KeyPage.ListedKey(
                    found.name,
                    visibility == Visibility.VISIBLE,
                    isRecord ? found.digest : 0,
                    isStateWanted ? state : null));
        }
        return bytes;
    }
}
