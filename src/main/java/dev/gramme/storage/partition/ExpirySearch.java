package dev.gramme.storage.partition;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.run.Deadlines;
import dev.gramme.storage.run.Section;
import dev.gramme.storage.run.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists a page of the items of a DynamoDB table whose time-to-live attribute has passed by {@code wallMillis}. In the
 * partition's file it reads only an index of the items' times ({@link Deadlines}). Recent writes in the memtable
 * override the file; that lists items without a sort key and those with one separately.
 */
final class ExpirySearch implements LayeredRead<KeyPage> {
    private final RecentStates memtable;
    private final KeyRange range;
    private final int maxKeys;
    private final String attribute;
    private final long wallMillis;

    ExpirySearch(RecentStates memtable, KeyRange range, int maxKeys, String attribute, long wallMillis) {
        this.memtable = memtable;
        this.range = range;
        this.maxKeys = maxKeys;
        this.attribute = attribute;
        this.wallMillis = wallMillis;
    }

    @Override
    public KeyPage with(@Nullable Snapshot file) {
        String bucket = range.bucket();
        byte[] first = IndexKeys.of(bucket, range.start());
        DueKeys due = new DueKeys(
                first,
                IndexKeys.prefix(bucket, range.prefix()),
                maxKeys,
                Deadlines.causeOf(bucket, attribute),
                wallMillis);
        due.searchFile(file, Section.ITEM_TIMES);
        for (PackedMap names : List.of(memtable.keysByName(), memtable.recordsByName())) {
            due.searchMemtable(
                    names.entries(first, false, PackedMap.WHOLE),
                    name -> memtable.get(RecentStates.recordIn(name.value()), PackedMap.WHOLE),
                    state -> Deadlines.ofItem(bucket, state));
        }
        List<KeyPage.ListedKey> listed = due.keys().stream()
                .map(key -> new KeyPage.ListedKey(IndexKeys.name(key), false))
                .toList();
        byte[] last = due.last();
        return new KeyPage(listed, last == null ? null : IndexKeys.name(last));
    }
}
