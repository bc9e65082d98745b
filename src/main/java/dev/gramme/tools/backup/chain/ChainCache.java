package dev.gramme.tools.backup.chain;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.backup.chain.TableOfContents.Block;
import dev.gramme.tools.location.Archive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Saves a backup the request for each file of a chain in S3. One file for each partition has copies of the chain's
 * tables of contents and small index blocks. A copy is used only if it has its block's checksum, so the file may be
 * outdated, damaged or missing. Restores and verifications read the originals.
 */
public final class ChainCache {
    public static final String FOLDER = "cache/";

    /** The file is rewritten when it lacks so many blocks. A PUT costs about as much as ten GETs. */
    public static final int MAX_MISSES = 8;

    private static final int MAX_BLOCK_BYTES = 32 << 10;
    private static final int MAX_BYTES = 1 << 20;

    private ChainCache() {}

    /** Like {@link Chain#open}. The caller must hold the location's lock. */
    public static Chain open(Archive archive, BlockReader blocks, BackupManifest.File entry) throws IOException {
        if (!archive.location().isRemote() || !entry.file().endsWith(".inc")) {
            return Chain.open(blocks, entry);
        }
        String name = String.format(Locale.ROOT, "%sp%04d", FOLDER, entry.partition());
        Map<String, Bytes> copies = load(archive, name);
        Chain chain = Chain.open(blocks.withCopies(copies), entry);
        List<Block> wanted = worthCopying(chain);
        List<Block> missing = wanted.stream()
                .filter(block -> !copies.containsKey(block.place()))
                .toList();
        if (missing.size() >= MAX_MISSES) {
            copies.keySet().retainAll(wanted.stream().map(Block::place).toList());
            for (Block each : missing) {
                blocks.read(List.of(each), (block, stored) -> copies.put(block.place(), Bytes.of(stored)));
            }
            ByteWriter out = new ByteWriter(MAX_BLOCK_BYTES);
            out.list(
                    List.copyOf(copies.entrySet()),
                    copy -> out.text(copy.getKey()).bytes(copy.getValue()));
            save(archive, name, out.toBytes());
        }
        return chain;
    }

    private static List<Block> worthCopying(Chain chain) {
        List<Block> wanted = new ArrayList<>();
        int room = MAX_BYTES;
        for (Block block : chain.tablesAndIndex()) {
            if (block.size() <= Math.min(room, MAX_BLOCK_BYTES)) {
                wanted.add(block);
                room -= block.size();
            }
        }
        return wanted;
    }

    private static Map<String, Bytes> load(Archive archive, String name) {
        Map<String, Bytes> copies = new TreeMap<>();
        try {
            ByteReader in = new ByteReader(Bytes.of(archive.read(name)));
            in.list("blocks", 1, () -> Map.entry(in.text("place"), in.bytes("block")))
                    .forEach(copy -> copies.put(copy.getKey(), copy.getValue()));
        } catch (IOException | MalformedException unusable) {
            // The originals are read instead.
        }
        return copies;
    }

    private static void save(Archive archive, String name, Bytes content) {
        try {
            archive.write(name, content.array());
        } catch (IOException e) {
            System.err.println("gramme: warning: can't write a cache, so the next backup needs more requests: "
                    + ErrorText.describe(e));
        }
    }
}
