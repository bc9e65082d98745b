package dev.gramme.tools.backup.chain;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.backup.chain.ChainPolicy;
import dev.gramme.protocol.backup.chain.IndexChanges;
import dev.gramme.protocol.backup.chain.StateIndex;
import dev.gramme.protocol.backup.restore.UnverifiedLeaves;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.backup.chain.TableOfContents.Block;
import dev.gramme.tools.location.DamageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of one partition in a backup, the full copy first. Only their tables of contents are in memory. */
public final class Chain {
    /** Receives pages of states, each with its encoding. */
    public interface Pages {
        void page(BackupPage page, byte[] bytes) throws IOException;
    }

    private final BlockReader blocks;
    private final List<TableOfContents> files;
    private final List<DamageException> repaired = new ArrayList<>();

    private Chain(BlockReader blocks, List<TableOfContents> files) {
        this.blocks = blocks;
        this.files = files;
    }

    public static Chain empty(BlockReader blocks) {
        return new Chain(blocks, List.of());
    }

    /** @throws DamageException if a file is missing, or its table of contents is beyond repair */
    public static Chain open(BlockReader blocks, BackupManifest.File entry) throws IOException {
        BackupManifest.Head head = Objects.requireNonNull(entry.chain());
        List<TableOfContents> files = new ArrayList<>();
        Chain chain = new Chain(blocks, files);
        for (Block next = new Block(entry.file(), head.at(), head.size(), head.crc());
                next != null;
                next = files.getFirst().parent()) {
            if (files.size() == ChainPolicy.MAX_FILES) {
                throw blocks.damaged(next, "its chain is too long", null);
            }
            chain.repaired.addAll(blocks.readWithParity(
                    List.of(next),
                    (block, stored) -> files.addFirst(TableOfContents.decode(block, blocks.unpack(block, stored)))));
        }
        return chain;
    }

    /** Returns the damage that {@link #open} and {@link #index} have undone in memory. It has cost no states. */
    public List<DamageException> repaired() {
        return List.copyOf(repaired);
    }

    /** Returns the chain of the first files. */
    public Chain first(int count) {
        return new Chain(blocks, files.subList(0, count));
    }

    public List<String> names() {
        return files.stream().map(file -> file.self().file()).toList();
    }

    public List<ChainPolicy.Link> links() {
        return files.stream().map(TableOfContents::link).toList();
    }

    /** Returns the blocks that {@link #open} and {@link #index} read. */
    List<Block> tablesAndIndex() {
        return Stream.concat(
                        files.stream().map(TableOfContents::self),
                        files.stream().flatMap(file -> file.index().stream()).map(TableOfContents.Part::block))
                .toList();
    }

    long storedBytes() {
        return files.stream().mapToLong(file -> file.self().end()).sum();
    }

    @Nullable
    Block head() {
        return files.isEmpty() ? null : files.getLast().self();
    }

    /**
     * Reads the index of some buckets.
     *
     * @throws DamageException if a part of it is beyond repair. Then nothing tells which states are current
     */
    public StateIndex index(Predicate<String> buckets, StateIndex.Memory memory) throws IOException {
        StateIndex index = new StateIndex(memory);
        for (TableOfContents file : files) {
            repaired.addAll(blocks.readWithParity(
                    TableOfContents.blocksOf(file.index(), buckets),
                    (block, stored) -> IndexChanges.apply(Bytes.of(blocks.unpack(block, stored)), buckets, index)));
            try {
                IndexChanges.apply(file.smallIndex(), buckets, index);
            } catch (MalformedException e) {
                throw blocks.damaged(file.self(), String.valueOf(e.getMessage()), e);
            }
        }
        return index;
    }

    /** Whether all checksums of one file hold. */
    public boolean isIntact(int file) throws IOException {
        TableOfContents table = files.get(file);
        List<Block> all = new ArrayList<>(TableOfContents.blocksOf(table.pages(), bucket -> true));
        all.addAll(TableOfContents.blocksOf(table.index(), bucket -> true));
        all.add(table.self());
        return isIntact(all);
    }

    /** Whether the checksums of the pages of some buckets hold. It decodes nothing. */
    public boolean hasIntactPages(Predicate<String> buckets) throws IOException {
        for (TableOfContents file : files) {
            if (!isIntact(TableOfContents.blocksOf(file.pages(), buckets))) {
                return false;
            }
        }
        return true;
    }

    private boolean isIntact(List<Block> ofOneFile) throws IOException {
        return blocks.read(ofOneFile, (block, stored) -> {}).isEmpty();
    }

    /**
     * Delivers the states of the index that are in the pages of some buckets, and ticks them off. The states of damaged
     * pages stay open, and no outdated state takes their place.
     *
     * @return the errors of the damaged pages
     */
    public List<DamageException> read(StateIndex index, Predicate<String> buckets, int partitions, Pages pages)
            throws IOException {
        return read(index, buckets, partitions, new PageLeaves(), UnverifiedLeaves.all(partitions), pages);
    }

    /**
     * As above, for the {@code wanted} leaves only. It skips the pages that are known to lie outside them.
     *
     * @param known learns the leaves of the pages that are read
     */
    public List<DamageException> read(
            StateIndex index,
            Predicate<String> buckets,
            int partitions,
            PageLeaves known,
            UnverifiedLeaves wanted,
            Pages pages)
            throws IOException {
        List<DamageException> damage = new ArrayList<>();
        PageBuffer rest = new PageBuffer();
        for (TableOfContents file : files) {
            PageLeaves.OfFile leaves = known.of(file);
            List<Block> needed = TableOfContents.blocksOf(file.pages(), buckets).stream()
                    .filter(block -> leaves.mayOverlap(block, wanted))
                    .toList();
            damage.addAll(blocks.read(needed, (block, stored) -> {
                byte[] bytes = blocks.unpack(block, stored);
                BackupPage page = BackupPage.decode(bytes);
                leaves.learn(block, page, partitions);
                List<Message.KeyState> current = wanted.select(page.keyStates()).stream()
                        .filter(each -> index.tickOff(each, partitions))
                        .toList();
                if (current.size() == page.keyStates().size() && bytes.length >= PageBuffer.PAGE_BYTES / 4) {
                    pages.page(page, bytes);
                } else {
                    for (Message.KeyState each : current) {
                        rest.add(each, pages);
                    }
                }
            }));
        }
        rest.flush(pages);
        return damage;
    }
}
