package dev.gramme.tools.backup.chain;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.backup.chain.ChainPolicy;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The last block of a file.
 *
 * @param self where it is stored
 * @param parent the table of the file before this one; null in a full copy
 * @param smallIndex the changes to the index that are not worth a block of their own
 */
record TableOfContents(
        Block self,
        @Nullable Block parent,
        ChainPolicy.Link link,
        List<Part> pages,
        List<Part> index,
        Bytes smallIndex) {
    /** @param crc the CRC32C of the stored bytes */
    record Block(String file, long offset, int size, int crc) {
        static String place(String file, long offset) {
            return DataFiles.FOLDER + file + " at byte " + offset;
        }

        String place() {
            return place(file, offset);
        }

        boolean matches(byte[] stored) {
            return stored.length == size && Hashes.crc32c(stored, size) == crc;
        }

        long end() {
            return offset + size;
        }

        private void write(ByteWriter out) {
            out.varint(offset).count(size).int32(crc);
        }

        private static Block read(String file, ByteReader in) {
            return new Block(file, in.varint("offset"), in.count("size", Integer.MAX_VALUE), in.int32("checksum"));
        }
    }

    /** A block, and the buckets in it. */
    record Part(List<String> buckets, Block block) {}

    static Bytes encode(
            @Nullable Block parent, ChainPolicy.Link link, List<Part> pages, List<Part> index, Bytes smallIndex) {
        ByteWriter out = new ByteWriter(256 + smallIndex.size());
        out.optional(parent, block -> block.write(out.text(block.file)));
        out.count(link.merges()).varint(link.addedBytes()).varint(link.liveBytes());
        for (List<Part> parts : List.of(pages, index)) {
            out.list(parts, part -> part.block.write(out.list(part.buckets, out::text)));
        }
        return out.bytes(smallIndex).toBytes();
    }

    static TableOfContents decode(Block self, byte[] bytes) {
        ByteReader in = new ByteReader(Bytes.of(bytes));
        Block parent = in.flag("parent") ? Block.read(in.text("parent"), in) : null;
        if (parent != null && !DataFiles.isName(parent.file)) {
            throw in.malformed("its parent is no file of a backup");
        }
        ChainPolicy.Link link = new ChainPolicy.Link(
                in.count("merges", Integer.MAX_VALUE), in.varint("added bytes"), in.varint("live bytes"));
        Supplier<Part> part = () -> new Part(in.list("buckets", 1, () -> in.text("bucket")), Block.read(self.file, in));
        return new TableOfContents(
                self, parent, link, in.list("pages", 1, part), in.list("index", 1, part), in.bytes("index"));
    }

    static List<Block> blocksOf(List<Part> parts, Predicate<String> buckets) {
        return parts.stream()
                .filter(part -> part.buckets.stream().anyMatch(buckets))
                .map(Part::block)
                .toList();
    }
}
