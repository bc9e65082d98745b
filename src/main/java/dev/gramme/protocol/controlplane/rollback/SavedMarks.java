package dev.gramme.protocol.controlplane.rollback;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.DiskMarkCodec;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.message.DiskMark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The marks that a node keeps on its disk.
 *
 * @param own the last mark of each of its runs in the current generation, the oldest first
 * @param ofMembers the latest mark of each other member
 * @param formats the newest message format of each member when it made that mark, or an older one that it has
 *     announced since; none in the file of version 0.6
 */
public record SavedMarks(
        List<DiskMark> own, SortedMap<NodeId, DiskMark> ofMembers, SortedMap<NodeId, Integer> formats) {
    public static final SavedMarks NONE = new SavedMarks(List.of(), new TreeMap<>(), new TreeMap<>());

    /** The runs that keep their marks. A witness that remembers an even earlier one causes a needless rebuild. */
    static final int MAX_RUNS = 256;

    private static final int FIRST_FORMAT = 1;
    private static final int FORMAT = 2;

    public SavedMarks {
        own = List.copyOf(own);
        ofMembers = Collections.unmodifiableSortedMap(new TreeMap<>(ofMembers));
        formats = Collections.unmodifiableSortedMap(new TreeMap<>(formats));
    }

    /** Whether this disk has everything up to {@code mark}, or has been marked for a rebuild since. */
    public boolean accountsFor(DiskMark mark) {
        for (int i = own.size() - 1; i >= 0; i--) {
            if (own.get(i).covers(mark)) {
                return true;
            }
        }
        return mark.generation() < generation();
    }

    private long generation() {
        return own.isEmpty() ? 1 : own.getLast().generation();
    }

    /** The latest mark if that run made it; otherwise {@link DiskMark#NONE}. */
    DiskMark latestOf(long bootId) {
        return !own.isEmpty() && own.getLast().bootId() == bootId ? own.getLast() : DiskMark.NONE;
    }

    public DiskMark of(NodeId member) {
        return ofMembers.getOrDefault(member, DiskMark.NONE);
    }

    /** Returns a message format that the member understood when it was last heard of, if there is a mark of it. */
    int formatOf(NodeId member) {
        return formats.getOrDefault(member, Formats.DISK_MARKS);
    }

    SavedMarks withNextMark(long bootId) {
        List<DiskMark> next = new ArrayList<>(own);
        next.removeIf(mark -> mark.bootId() == bootId);
        next.add(new DiskMark(generation(), bootId, latestOf(bootId).count() + 1));
        return new SavedMarks(next.subList(Math.max(0, next.size() - MAX_RUNS), next.size()), ofMembers, formats);
    }

    SavedMarks withGenerationAfter(DiskMark lost, long bootId) {
        return new SavedMarks(List.of(new DiskMark(lost.generation() + 1, bootId, 1)), ofMembers, formats);
    }

    SavedMarks with(NodeId member, DiskMark mark, int format) {
        SortedMap<NodeId, DiskMark> next = new TreeMap<>(ofMembers);
        next.put(member, mark);
        SortedMap<NodeId, Integer> nextFormats = new TreeMap<>(formats);
        nextFormats.put(member, format);
        return new SavedMarks(own, next, nextFormats);
    }

    SavedMarks retaining(Collection<NodeId> members) {
        SortedMap<NodeId, DiskMark> next = new TreeMap<>(ofMembers);
        next.keySet().retainAll(members);
        SortedMap<NodeId, Integer> nextFormats = new TreeMap<>(formats);
        nextFormats.keySet().retainAll(members);
        return new SavedMarks(own, next, nextFormats);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(256).u8(FORMAT);
        out.list(own, mark -> DiskMarkCodec.writeMark(out, mark));
        out.count(ofMembers.size());
        ofMembers.forEach((member, mark) ->
                DiskMarkCodec.writeMark(out.text(member.name()).u8(formatOf(member)), mark));
        return out.toBytes().array();
    }

    /** @throws dev.gramme.model.encoding.MalformedException if a newer version wrote the bytes */
    public static SavedMarks decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0, bytes.length);
        int format = in.u8("the format");
        if (format < FIRST_FORMAT || format > FORMAT) {
            throw in.malformed("format " + format + " is not known");
        }
        List<DiskMark> own = in.list("runs", DiskMarkCodec.MIN_MARK_BYTES, () -> DiskMarkCodec.readMark(in));
        SortedMap<NodeId, DiskMark> ofMembers = new TreeMap<>();
        SortedMap<NodeId, Integer> formats = new TreeMap<>();
        for (int left = in.items("members", DiskMarkCodec.MIN_MARK_BYTES); left > 0; left--) {
            NodeId member = new NodeId(in.text("a member"));
            if (format > FIRST_FORMAT) {
                formats.put(member, in.u8("a member's format"));
            }
            ofMembers.put(member, DiskMarkCodec.readMark(in));
        }
        in.end("the marks");
        return new SavedMarks(own, ofMembers, formats);
    }
}
