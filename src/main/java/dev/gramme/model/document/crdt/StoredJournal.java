package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Stamp;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The part of a {@link Journal} that is not decoded yet. It has three sections, each with the latest change first: the
 * keys and digests, which can be searched without decoding, then the stamps, and the entries. A new change thus adds a
 * few bytes before each, and forgetting cuts off their ends.
 */
final class StoredJournal {
    private static final int KEY_BYTES = Long.BYTES + Short.BYTES;

    /** Stamps are stored as differences from this one, or from the time of the next later change. */
    static final Stamp ORIGIN = Lifetime.NONE.changed();

    /** The time and the two lengths of an empty journal. */
    private static final Bytes NOTHING = Bytes.of(new byte[3]);

    /** The unread rest of a section, up to its end in the document's bytes. */
    record Section(ByteReader in, byte[] array, int end) {
        /** @param in reads all of {@code bytes}, and stands before the section's length */
        static Section read(Bytes bytes, ByteReader in) {
            return new Section(in.slice("a section of the journal"), bytes.array(), in.position());
        }

        int size() {
            return in.remaining();
        }

        int offset() {
            return end - size();
        }
    }

    /** A change's part of the stamps. Few changes have a lead, so the time's lowest bit says whether one follows. */
    private record Dating(Dot dot, long sincePrevious, long leadMinutes) {
        static Dating read(PieceReader pieces) {
            Dot dot = pieces.dot();
            long flagged = pieces.signed();
            return new Dating(dot, flagged >> 1, (flagged & 1) == 0 ? 0 : pieces.signed());
        }

        void write(PieceWriter pieces) {
            pieces.dot(dot);
            pieces.signed(sincePrevious << 1 | (leadMinutes == 0 ? 0 : 1));
            if (leadMinutes != 0) {
                pieces.signed(leadMinutes);
            }
        }
    }

    final Actors actors;
    private final Section keys;
    private final Section stamps;
    private final Section entries;
    private final CausalContext forgotten;

    /** The time of the next receipt, and the document's context after the next entry. */
    private long time;

    private CausalContext context;

    StoredJournal() {
        this(
                NOTHING,
                Section.read(NOTHING, new ByteReader(NOTHING)),
                new ByteReader(NOTHING),
                new Actors(),
                CausalContext.EMPTY,
                CausalContext.EMPTY);
    }

    /** @param in stands behind the keys, and like them reads {@code bytes} */
    StoredJournal(
            Bytes bytes, Section keys, ByteReader in, Actors actors, CausalContext context, CausalContext forgotten) {
        this.keys = keys;
        this.time = in.varint("the time of the latest change");
        this.stamps = Section.read(bytes, in);
        this.entries = Section.read(bytes, in);
        this.actors = actors;
        this.context = context;
        this.forgotten = forgotten;
    }

    int size() {
        return keys.size() / KEY_BYTES;
    }

    boolean hasEntry() {
        return entries.size() > 0;
    }

    int entryBytes() {
        return entries.size();
    }

    int sizeOf(Entry entry) {
        ByteWriter out = new ByteWriter(64);
        EntryCodec.write(out, actors, entry);
        return out.size();
    }

    Entry nextEntry() {
        Entry entry = EntryCodec.read(entries.in, actors, nextReceipt(), context, forgotten);
        context = entry.undo().context();
        return entry;
    }

    Receipt nextReceipt() {
        Dating dating = Dating.read(new PieceReader(stamps.in, actors, ORIGIN));
        Receipt receipt = readReceipt(keys.in, dating, time);
        time -= dating.sincePrevious;
        return receipt;
    }

    private static Receipt readReceipt(ByteReader in, Dating dating, long time) {
        long keyHash = in.int64("the hash of a key");
        short digest = (short) (in.u8("a digest") << 8 | in.u8("a digest"));
        return new Receipt(keyHash, digest, new Stamp(dating.dot, time), dating.leadMinutes);
    }

    /** Returns the receipts with matching keys. The stamps are decoded only as far as the last of them. */
    List<Receipt> find(LongPredicate keyHash) {
        List<Receipt> found = new ArrayList<>(0);
        PieceReader pieces =
                new PieceReader(new ByteReader(stamps.array, stamps.offset(), stamps.size()), actors, ORIGIN);
        long next = time;
        for (int i = 0, decoded = 0, size = size(); i < size; i++) {
            int offset = keys.offset() + i * KEY_BYTES;
            if (keyHash.test(ByteReader.int64At(keys.array, offset))) {
                for (; decoded < i; decoded++) {
                    next -= Dating.read(pieces).sincePrevious;
                }
                Dating dating = Dating.read(pieces);
                found.add(readReceipt(new ByteReader(keys.array, offset, KEY_BYTES), dating, next));
                next -= dating.sincePrevious;
                decoded++;
            }
        }
        return found;
    }

    static boolean hasKey(Section keys, long keyHash) {
        for (int offset = keys.offset(); offset + KEY_BYTES <= keys.end; offset += KEY_BYTES) {
            if (ByteReader.int64At(keys.array, offset) == keyHash) {
                return true;
            }
        }
        return false;
    }

    /** The sections of a journal: the bytes of what is decoded, which precede the rest. */
    final class Sections {
        private final ByteWriter newKeys = new ByteWriter(64);
        private final ByteWriter newStamps = new ByteWriter(64);
        private final ByteWriter newEntries = new ByteWriter(256);
        private final long latestTime;

        Sections(Journal journal) {
            List<Receipt> receipts = new ArrayList<>();
            for (Entry entry : journal.entries.reversed()) {
                receipts.add(entry.receipt());
                EntryCodec.write(newEntries, actors, entry);
            }
            receipts.addAll(journal.receipts);
            PieceWriter pieces = new PieceWriter(newStamps, actors, ORIGIN);
            for (int i = 0; i < receipts.size(); i++) {
                Receipt receipt = receipts.get(i);
                newKeys.int64(receipt.keyHash()).u8(receipt.digest() >> 8).u8(receipt.digest());
                long previous = i + 1 < receipts.size()
                        ? receipts.get(i + 1).stamp().time()
                        : size() > 0 ? time : receipt.stamp().time();
                new Dating(receipt.dot(), receipt.stamp().time() - previous, receipt.leadMinutes()).write(pieces);
            }
            latestTime = receipts.isEmpty() ? time : receipts.getFirst().stamp().time();
        }

        void writeKeys(ByteWriter out) {
            write(out, newKeys, keys);
        }

        void writeRest(ByteWriter out) {
            out.varint(latestTime);
            write(out, newStamps, stamps);
            write(out, newEntries, entries);
        }

        private void write(ByteWriter out, ByteWriter decoded, Section rest) {
            out.count(decoded.size() + rest.size())
                    .raw(decoded.array(), 0, decoded.size())
                    .shared(rest.array, rest.offset(), rest.size());
        }
    }
}
