package dev.gramme.protocol.codec;

import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a backup: keys of one partition in order, each with its state or only its digest. Nodes return such pages,
 * backups store them in files, and a restore sends them back.
 *
 * <p>A page is encoded as its format (1 byte), a flag whether there are states, the number of keys, each key (bucket,
 * name, and state or digest), a flag false if more keys follow on the next page, and
 * the CRC32C of all that (4 bytes). {@link StateCodec} encodes the states, without the digests of replaced values.
 *
 * <p>All formats have this layout, so old pages need no conversion. A higher number only keeps older versions from
 * states with newer features, so a page that 0.9 can read keeps format 6.
 *
 * @param states whether the keys have states; otherwise they have only digests
 * @param keyStates in the order of keys, without duplicates
 * @param complete false if more keys follow on the next page
 */
public record BackupPage(boolean states, List<Message.KeyState> keyStates, boolean complete) {
    public static final int FORMAT = 7;

    /** Keeps backups usable for a rollback to 0.9. The next release deletes it, with {@code protocol.compat}. */
    public static final int PREVIOUS_FORMAT = 6;

    private static final int CHECKSUM_BYTES = 4;

    /** Far more than a node puts on a page. Decoded, a tiny key takes some hundred bytes. */
    private static final int MAX_KEYS = 65_536;
    /** An empty bucket and name, and an empty state. */
    private static final int MIN_KEY_STATE_BYTES = 5;

    private static final int ESTIMATED_OVERHEAD_BYTES = 32;

    public BackupPage {
        keyStates = List.copyOf(keyStates);
    }

    /** Returns this page in the order of keys, which its encoding needs. */
    public BackupPage sorted() {
        return new BackupPage(
                states,
                keyStates.stream()
                        .sorted(Comparator.comparing(Message.KeyState::key))
                        .toList(),
                complete);
    }

    public byte[] encode() {
        int size = ESTIMATED_OVERHEAD_BYTES;
        for (Message.KeyState each : keyStates) {
            size += ESTIMATED_OVERHEAD_BYTES
                    + each.key().sizeBytes()
                    + (states ? StateCodec.sizeHint(each.state()) : 0);
        }
        ByteWriter out = new ByteWriter(size);
        int format = keyStates.stream().anyMatch(BackupPage::needsCurrentFormat) ? FORMAT : PREVIOUS_FORMAT;
        out.u8(format).flag(states).count(keyStates.size());
        for (Message.KeyState each : keyStates) {
            FieldCodec.writeKey(out, each.key());
            if (states) {
                StateCodec.write(out, each.state().withoutValueDigests());
            } else {
                out.int64(each.digest());
            }
        }
        out.flag(complete);
        out.int32(Hashes.crc32c(out.array(), out.size()));
        return out.toBytes().array();
    }

    /** Version 0.9 would misplace a condition lock, and its node would stop on a document of the current form. */
    private static boolean needsCurrentFormat(Message.KeyState each) {
        return each.key().bucket().equals(Key.CONDITION_LOCKS) || DocumentState.hasCurrentForm(each.state());
    }

    /**
     * Decodes a page from untrusted bytes.
     *
     * @throws MalformedException that says what is wrong, and with which key, counted from 1
     */
    public static BackupPage decode(byte[] bytes) {
        int length = bytes.length - CHECKSUM_BYTES;
        if (length < 0) {
            throw new MalformedException("a page of " + bytes.length + " bytes is cut short");
        }
        int written = new ByteReader(bytes, length, CHECKSUM_BYTES).int32("checksum");
        if (written != Hashes.crc32c(bytes, length)) {
            throw new MalformedException("the checksum does not match the page: some of its bytes were changed");
        }
        ByteReader in = new ByteReader(bytes, 0, length);
        int format = in.u8("format");
        if (format < 1 || format > FORMAT) {
            throw new MalformedException(
                    "a page of format " + format + "; this version supports formats up to " + FORMAT);
        }
        boolean states = in.flag("states");
        int size = in.items("records", MIN_KEY_STATE_BYTES);
        if (size > MAX_KEYS) {
            throw new MalformedException("a page of " + size + " records; at most " + MAX_KEYS + " are allowed");
        }
        List<Message.KeyState> keyStates = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            try {
                keyStates.add(readKeyState(
                        in, states, i == 0 ? null : keyStates.get(i - 1).key()));
            } catch (MalformedException e) {
                throw new MalformedException("record " + (i + 1) + " of " + size + ": " + e.getMessage());
            }
        }
        boolean complete = in.flag("complete");
        in.end("a page");
        return new BackupPage(states, keyStates, complete);
    }

    private static Message.KeyState readKeyState(ByteReader in, boolean states, @Nullable Key before) {
        Key key = FieldCodec.readKeyAfter(in, before);
        if (!states) {
            return new Message.KeyState(key, in.int64("digest"), VersionSet.EMPTY);
        }
        VersionSet state = StateCodec.read(in);
        if (state.isEmpty()) {
            throw in.malformed("the state of " + key + " is empty");
        }
        return new Message.KeyState(key, StateDigest.of(state), state);
    }
}
