package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.replica.StateTraits;
import dev.gramme.storage.file.BloomFilter;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateFormat;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one new SSTable into a partition's file, for a {@link Flush} or a {@link Merge}. It takes entries in the
 * order of their keys, packs them into compressed blocks, and builds Bloom filters over the tokens on the way. Each
 * {@link Section} begins a new block. Readers see the SSTable only when {@link #finish} has committed a manifest that
 * names it. Not thread-safe.
 */
final class SstableWriter {
    /** A block ends when it has this size before compression. A larger entry gets a block of its own. */
    private static final int BLOCK_BYTES = 8 << 10;
    /** The same for the states by token, of which a get wants only one. */
    private static final int STATE_BLOCK_BYTES = 4 << 10;
    /** A shorter {@linkplain Sstable#endOfStretch stretch} is not recorded, because it hardly fills a block. */
    private static final int MIN_STRETCH_ENTRIES = 128;
    /**
     * When a merge has taken this many blocks in a row from one input, more are likely to follow. It then ends one
     * block early, so that its next blocks equal those of the input, and need not be compressed again.
     */
    private static final int MIN_STREAK_BLOCKS = 8;

    /** A smaller SSTable is quickly read, and gets no {@link StateTraits}. */
    private static final int MIN_BYTES_FOR_TRAITS = 256 << 10;

    private final PartitionFile file;
    private final long id;
    private final PendingPages pages;
    private final Compression compression = new Compression();

    private final ByteWriter block = new ByteWriter(2 * BLOCK_BYTES);
    private byte[] blockStart = {};
    private byte[] lastKey = {};
    private @Nullable Block lastSource;
    private int streakBlocks;

    private byte[] stretchStart = {};
    private long stretchEntries;

    private final long[] tokens = new long[BloomFilter.MAX_TOKENS];
    private int tokenCount;
    private long lastToken;
    private final LongStream.Builder filterStarts = LongStream.builder();
    private final LongStream.Builder filterHandles = LongStream.builder();
    private int filters;
    private final ParentFilters.Writer parents;
    private final DigestPages.Writer digests;

    /**
     * The earliest time at which a key may be purged or expire, for each group of {@link Deadlines}, so that searches
     * can skip the SSTable.
     */
    private final Map<Integer, Long> earliest = new HashMap<>();
    /** One bit for each {@link Section} that has entries. */
    private int sections;

    private long weight;

    /**
     * A summary of the states, by which the receiver of a file transfer can avoid reading them. Null if a state could
     * not be decoded.
     */
    private @Nullable StateTraits traits = new StateTraits();

    SstableWriter(PartitionFile file) {
        this.file = file;
        this.id = file.newSstableId();
        this.pages = new PendingPages(file, Sstable.mapName(id), map -> {});
        this.parents = new ParentFilters.Writer(pages);
        this.digests = new DigestPages.Writer(pages);
    }

    void addAll(EntryCursor entries) {
        for (SstableEntry entry = entries.next(); entry != null; entry = entries.next()) {
            add(entry);
        }
    }

    /** @param entry its key is above all earlier ones */
    void add(SstableEntry entry) {
        add(entry, /* source= */ null);
    }

    /**
     * Where the inputs of a merge don't overlap, as after a restore, the new blocks end where theirs did, and are not
     * compressed again.
     *
     * @param source the block from which a merge has taken the entry
     */
    void add(SstableEntry entry, @Nullable Block source) {
        Section section = entry.section();
        // All differences are 0, and a missing entry says the same.
        if (section.isSummed() && entry.value().length == 0) {
            return;
        }
        if (Arrays.compareUnsigned(lastKey, entry.key()) >= 0) {
            throw new IllegalArgumentException("the key " + StateFormat.fingerprint(entry.key()) + " is out of order");
        }
        int blockBytes = section == Section.STATES ? STATE_BLOCK_BYTES : BLOCK_BYTES;
        int shared = Arrays.mismatch(lastKey, entry.key());
        // The first byte of a key is its section, so this entry begins a new one.
        if (shared == 0) {
            endBlock(section.start());
            endStretch();
            compression.forgetFailures();
            sections |= 1 << section.ordinal();
        } else if (source != null && continuesLongStreak(source, entry) && block.size() >= blockBytes / 2) {
            endBlock(source.start());
        } else if (block.size() >= blockBytes || entry.bytes() >= blockBytes) {
            // The shortest key that separates the two.
            endBlock(Arrays.copyOf(entry.key(), shared + 1));
        }
        if (source != lastSource) {
            streakBlocks = source != null && followsLastSource(source) ? streakBlocks + 1 : 0;
            lastSource = source;
        }
        Block.write(block, entry);
        if (section == Section.RECORDS || section == Section.NAMES) {
            extendOrEndStretch(entry);
        }
        lastKey = entry.key();
        weight += entry.weight();
        if (entry.weight() > 0 && !entry.isRemoval()) {
            addTraits(entry);
        }
        if (section == Section.STATES) {
            addToken(entry.token());
            digests.add(entry);
        } else if (section == Section.RECORDS) {
            parents.add(entry.key());
        } else if (!entry.isRemoval() && (section == Section.PURGE_TIMES || section == Section.ITEM_TIMES)) {
            Deadlines.lower(earliest, entry.value());
        }
    }

    /**
     * A block's start is the beginning of its first key. If the merge has dropped that key, the start must go too, or
     * it would keep the name of a deleted key.
     */
    private boolean continuesLongStreak(Block source, SstableEntry entry) {
        return streakBlocks >= MIN_STREAK_BLOCKS
                && followsLastSource(source)
                && IndexKeys.startsWith(entry.key(), source.start());
    }

    private boolean followsLastSource(Block source) {
        return lastSource != null && Arrays.equals(lastSource.end(), source.start());
    }

    private byte[] packBlock() {
        byte[] stored = lastSource == null ? null : lastSource.packedIfEqual(block);
        return stored == null ? compression.pack(block.array(), block.size()) : stored;
    }

    private void addTraits(SstableEntry state) {
        try {
            if (traits != null) {
                traits.add(
                        state.kind() == SstableEntry.Kind.SPLIT
                                ? SplitState.withoutLargeParts(state.value())
                                : new MemtableEntry(state.value()).state());
            }
        } catch (RuntimeException undecodable) {
            // This state can't be decoded, which its readers will report. It must not keep its neighbours from being
            // written, so the SSTable goes without traits.
            traits = null;
        }
    }

    private void endBlock(byte[] nextStart) {
        if (block.size() > 0) {
            Block.writeEnd(block, nextStart);
            byte[] packed = packBlock();
            pages.add(blockStart, packed);
            if (Section.of(blockStart) == Section.STATES) {
                digests.blockEnded(nextStart, packed.length);
            }
            block.clear();
        }
        blockStart = nextStart;
    }

    private void extendOrEndStretch(SstableEntry entry) {
        if (entry.visibility() != Visibility.HIDDEN) {
            endStretch();
        } else if (stretchEntries++ == 0) {
            stretchStart = entry.key();
        }
    }

    private void endStretch() {
        if (stretchEntries >= MIN_STRETCH_ENTRIES) {
            pages.add(Sstable.keyOfStretch(lastKey), stretchStart);
        }
        stretchEntries = 0;
    }

    private void addToken(long token) {
        // Several keys may share a token. It must lie in only one filter, because a read finds that by its first token.
        if (tokenCount > 0 && token == lastToken) {
            return;
        }
        if (tokenCount == tokens.length) {
            endFilter();
        }
        tokens[tokenCount++] = token;
        lastToken = token;
    }

    private void endFilter() {
        if (tokenCount > 0) {
            byte[] filter = BloomFilter.of(tokens, tokenCount);
            pages.add(Sstable.keyOfFilter(filters++), filter);
            filterStarts.add(tokens[0]);
            filterHandles.add(file.filters().add(filter));
            tokenCount = 0;
        }
    }

    /**
     * Commits the rest of the SSTable together with a new manifest.
     *
     * @param change receives the current manifest and the SSTable, or an empty list if the SSTable has no entries
     */
    void finish(BiFunction<Manifest, List<Sstable>, Manifest> change) {
        // Nothing is left, as when a merge has dropped every key together with its removal marker.
        if (sections == 0) {
            file.commit(manifest -> change.apply(manifest, List.of()));
            return;
        }
        endBlock(Sstable.END_OF_BLOCKS);
        endStretch();
        endFilter();
        parents.finish();
        sections |= digests.hasPages() ? SstableSummary.DIGEST_PAGES : 0;
        if (traits != null && pages.totalBytes() >= MIN_BYTES_FOR_TRAITS) {
            pages.add(Sstable.TRAITS, traits.encode().array());
        }
        SstableSummary summary = new SstableSummary(
                sections, pages.totalBytes(), weight, filterStarts.build().toArray(), lastToken, earliest);
        pages.add(Sstable.SUMMARY, summary.encode());
        file.commit(manifest -> {
            pages.put();
            return change.apply(
                    manifest,
                    List.of(new Sstable(
                            file.store(),
                            id,
                            file.filters(),
                            filterHandles.build().toArray())));
        });
    }
}
