package dev.gramme.storage.partition.due;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.DeadlineCause;
import dev.gramme.storage.sstable.Deadlines;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Section;
import dev.gramme.storage.sstable.SstableEntry;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets the production searches run on a map of states. By its time, each state is either in the file's indexes, or in
 * the memtable above an outdated entry of the file, which says the opposite about when it is due.
 */
public record MapPartition(Map<Key, VersionSet> states) implements SearchedPartition {
    private static boolean isRecent(VersionSet state) {
        return Hashes.mix(state.latestTime()) % 3 == 0;
    }

    @Override
    public EntryCursor deadlines(byte[] from, DeadlineCause cause, long wallMillis) {
        NavigableMap<byte[], Key> index = sorted(
                key -> cause.isIndexedByToken()
                        ? Deadlines.key(Deadlines.indexByToken(cause), StateKeys.of(key))
                        : Section.ITEM_TIMES.key(nameOf(key)),
                key -> true);
        Iterator<SstableEntry> entries = index.tailMap(from).entrySet().stream()
                .map(entry -> stored(entry.getValue(), cause, wallMillis) instanceof byte[] deadlines
                        ? new SstableEntry(entry.getKey(), SstableEntry.Kind.PLAIN, deadlines)
                        : new SstableEntry(entry.getKey(), SstableEntry.Kind.REMOVAL, new byte[0]))
                .iterator();
        return () -> entries.hasNext() ? entries.next() : null;
    }

    private static byte @Nullable [] deadlinesOf(Key key, VersionSet state, DeadlineCause cause) {
        if (!cause.isIndexedByToken()) {
            return Deadlines.ofItem(key.bucket(), state);
        }
        return cause.equals(DeadlineCause.PURGE) ? Deadlines.ofPurge(state) : Deadlines.ofStub(state);
    }

    private byte @Nullable [] stored(Key key, DeadlineCause cause, long wallMillis) {
        VersionSet state = states.get(key);
        byte[] current = deadlinesOf(key, state, cause);
        if (!isRecent(state)) {
            return current;
        }
        byte[] alwaysDue = {};
        return current != null && Deadlines.isDue(current, cause, wallMillis) ? null : alwaysDue;
    }

    @Override
    public Iterator<Recent> recentByToken(byte[] firstRowKey) {
        return recent(firstRowKey, StateKeys::of, key -> true);
    }

    @Override
    public Iterator<Recent> recentByName(byte[] firstName, boolean withSortKey) {
        return recent(firstName, MapPartition::nameOf, key -> key.isRecord() == withSortKey);
    }

    private Iterator<Recent> recent(byte[] first, Function<Key, byte[]> encoding, Predicate<Key> isWanted) {
        return sorted(encoding, isWanted.and(key -> isRecent(states.get(key)))).tailMap(first).entrySet().stream()
                .map(entry -> new Recent(entry.getKey(), () -> states.get(entry.getValue())))
                .iterator();
    }

    private NavigableMap<byte[], Key> sorted(Function<Key, byte[]> encoding, Predicate<Key> isWanted) {
        NavigableMap<byte[], Key> sorted = new TreeMap<>(Arrays::compareUnsigned);
        states.keySet().stream().filter(isWanted).forEach(key -> sorted.put(encoding.apply(key), key));
        return sorted;
    }

    private static byte[] nameOf(Key key) {
        return IndexKeys.of(key.bucket(), key.fullName());
    }

    @Override
    public VersionSet read(byte[] rowKey, long wallMillis) {
        return states.get(StateKeys.key(rowKey));
    }

    @Override
    public void keep() {}
}
