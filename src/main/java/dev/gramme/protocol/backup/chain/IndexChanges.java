package dev.gramme.protocol.backup.chain;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.StateKind;
import dev.gramme.protocol.codec.FieldCodec;
import java.util.List;
import java.util.function.Predicate;

/**
 * The states of one kind that a file adds to the {@link StateIndex}, and those that it removes. The encoding has the
 * kind, and then both lists in the order of leaves. An entry is the distance from the previous leaf, the hash and, if
 * it is added, the size.
 */
public final class IndexChanges {
    private final StateKind kind;
    private final ByteWriter removed = new ByteWriter(16);
    private final ByteWriter added = new ByteWriter(16);
    private int lastRemovedLeaf;
    private int lastAddedLeaf;

    IndexChanges(StateKind kind) {
        this.kind = kind;
    }

    public String bucket() {
        return kind.bucket();
    }

    void remove(StateIndex.Entry entry) {
        removed.count(entry.leaf() - lastRemovedLeaf).int64(entry.hash());
        lastRemovedLeaf = entry.leaf();
    }

    void add(StateIndex.Entry entry) {
        added.count(entry.leaf() - lastAddedLeaf).int64(entry.hash()).count(entry.bytes());
        lastAddedLeaf = entry.leaf();
    }

    public int sizeBytes() {
        return bucket().length() + removed.size() + added.size();
    }

    public static Bytes encode(List<IndexChanges> all) {
        ByteWriter out = new ByteWriter(
                all.stream().mapToInt(each -> each.sizeBytes() + 16).sum());
        for (IndexChanges each : all) {
            out.text(each.bucket())
                    .flag(each.kind.isRecord())
                    .u8(each.kind.holds().ordinal());
            out.bytes(each.removed.toBytes()).bytes(each.added.toBytes());
        }
        return out.toBytes();
    }

    /**
     * Applies the encoded changes of some buckets. The others are skipped, so that their states take no room in the
     * index.
     *
     * @throws MalformedException if they are invalid, or do not fit the index
     */
    public static void apply(Bytes encoded, Predicate<String> buckets, StateIndex index) {
        ByteReader in = new ByteReader(encoded);
        while (in.remaining() > 0) {
            StateKind kind = new StateKind(
                    in.text("bucket"),
                    in.flag("records"),
                    FieldCodec.readConstant(in, "kind", StateKind.Holds.values()));
            ByteReader removed = in.slice("removed states");
            ByteReader added = in.slice("added states");
            if (!buckets.test(kind.bucket())) {
                continue;
            }
            for (int leaf = 0; removed.remaining() > 0; ) {
                // The leaf is stored as its distance from the previous one. A damaged file could name one beyond the
                // end of the tree, so the limit refuses that as malformed, before it is used as an array index.
                leaf += removed.count("leaf", MerkleTree.LEAVES - 1 - leaf);
                index.remove(leaf, removed.int64("hash"));
            }
            for (int leaf = 0; added.remaining() > 0; ) {
                leaf += added.count("leaf", MerkleTree.LEAVES - 1 - leaf);
                index.add(
                        new StateIndex.Entry(leaf, added.int64("hash"), kind, added.count("size", Integer.MAX_VALUE)));
            }
        }
    }
}
