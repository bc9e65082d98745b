package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.storage.file.MemtableEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Encodes a key's state for an SSTable of a partition's file, with its large parts stored outside the SSTable
 * ({@link LargeValues}), so that merging SSTables does not copy them. The parts are the value of each sibling and, for
 * a key of a strong bucket, two byte strings of its Paxos {@link Register}: the recent requests, and the changes that
 * its change stream has not published yet.
 *
 * <p>The encoding has the header of the {@link MemtableEntry} (digest and visibility), the size of that whole entry (4
 * bytes), the number of parts, for each part a flag and the reference if it is large, and the state with empty bytes in
 * the place of the large parts. If stubs would make the state small, that form follows, so that expiry need not read
 * the values.
 */
final class SplitState {
    private static final int REFERENCES_AT = MemtableEntry.HEADER_BYTES + Integer.BYTES;

    private SplitState() {}

    /**
     * Returns the entry for a state, which is split if it has large parts.
     *
     * @param store stores a large part
     */
    static SstableEntry entry(byte[] key, MemtableEntry whole, Function<Bytes, LargeValues.Reference> store) {
        if (whole.bytes().length < LargeValues.MIN_BYTES) {
            return SstableEntry.plain(key, whole.bytes());
        }
        VersionSet state = whole.state();
        List<Bytes> parts = parts(state);
        ByteWriter out = new ByteWriter(256).raw(whole.bytes(), 0, MemtableEntry.HEADER_BYTES);
        out.int32(whole.bytes().length).count(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            boolean isLarge = parts.get(i).size() >= LargeValues.MIN_BYTES;
            out.flag(isLarge);
            if (isLarge) {
                store.apply(parts.set(i, Bytes.EMPTY)).write(out);
            }
        }
        StateCodec.write(out, withParts(state, parts.iterator()));
        // Some value will expire and be replaced by a stub, which can't be made without reading it. So make the stubs
        // now, while the values are in memory.
        if (Stub.firstExpiry(state) != Stub.NEVER) {
            VersionSet stubs = Stub.inPlaceOfExpired(state, Long.MAX_VALUE);
            if (StateCodec.sizeHint(stubs) < LargeValues.MIN_BYTES) {
                StateCodec.write(out, stubs);
            }
        }
        return new SstableEntry(key, SstableEntry.Kind.SPLIT, out.toBytes().array());
    }

    static int wholeBytes(byte[] split) {
        return ByteBuffer.wrap(split).getInt(MemtableEntry.HEADER_BYTES);
    }

    static Collection<LargeValues.Reference> references(SstableEntry entry) {
        return entry.kind() == SstableEntry.Kind.SPLIT
                ? readReferences(reader(entry.value())).values()
                : List.of();
    }

    static VersionSet join(byte[] split, LargeValues values) {
        ByteReader in = reader(split);
        Map<Integer, LargeValues.Reference> references = readReferences(in);
        VersionSet state = StateCodec.read(in);
        List<Bytes> parts = parts(state);
        references.forEach((part, reference) -> parts.set(part, values.read(reference)));
        return withParts(state, parts.iterator());
    }

    /** Returns the state with empty bytes in the place of its large parts. */
    static VersionSet withoutLargeParts(byte[] split) {
        ByteReader in = reader(split);
        readReferences(in);
        return StateCodec.read(in);
    }

    /** Returns the state with stubs, if that form is stored and all its values had expired by {@code wallMillis}. */
    static Optional<VersionSet> stubs(byte[] split, long wallMillis) {
        ByteReader in = reader(split);
        readReferences(in);
        boolean hasExpired = StateCodec.read(in).siblings().stream()
                .allMatch(sibling -> sibling.content().expiresMillis() <= wallMillis);
        // The stored form has stubs for all values that will ever expire, so it would hide one that is still live. It
        // is missing if it would not have been small.
        return hasExpired && in.remaining() > 0 ? Optional.of(StateCodec.read(in)) : Optional.empty();
    }

    private static ByteReader reader(byte[] split) {
        return new ByteReader(split, REFERENCES_AT, split.length - REFERENCES_AT);
    }

    private static Map<Integer, LargeValues.Reference> readReferences(ByteReader in) {
        Map<Integer, LargeValues.Reference> references = new TreeMap<>();
        int parts = in.items("parts", /* leastBytesEach= */ 1);
        for (int part = 0; part < parts; part++) {
            if (in.flag("a large part")) {
                references.put(part, LargeValues.Reference.read(in));
            }
        }
        return references;
    }

    private static List<Bytes> parts(VersionSet state) {
        List<Bytes> parts = new ArrayList<>();
        state.siblings().forEach(sibling -> parts.add(sibling.content().value()));
        if (state.register() instanceof Register register) {
            parts.add(register.requests());
            parts.add(register.changes());
        }
        return parts;
    }

    private static VersionSet withParts(VersionSet state, Iterator<Bytes> parts) {
        List<Version> siblings = new ArrayList<>();
        for (Version sibling : state.siblings()) {
            Content old = sibling.content();
            Content content = new Content(
                    old.tombstone(),
                    parts.next(),
                    old.contentType(),
                    old.metadata(),
                    old.idempotencyKey(),
                    old.expiresMillis());
            siblings.add(new Version(sibling.dot(), sibling.time(), content, sibling.contiguous()));
        }
        Register register = state.register() instanceof Register old
                ? new Register(
                        old.accepted(),
                        old.promised(),
                        parts.next(),
                        old.lock(),
                        parts.next(),
                        old.preConsensusHistory())
                : null;
        return new VersionSet(state.context(), siblings, state.replaced(), register);
    }
}
