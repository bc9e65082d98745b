package dev.gramme.storage.scrub;

import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.PinnedVersion;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateCursor;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.hint.HintFile;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs the hint file. It checks that the file has its last commit, and that each hint has a well-formed key, and a
 * state that matches its checksum and digest.
 */
final class HintCheck extends FileCheck {
    private final HintFile hints;
    /** Where the next slice begins. */
    private byte[] first = new byte[0];

    HintCheck(HintFile hints, StorageContext context) {
        super(context.directory().hintsFile(), context);
        this.hints = hints;
    }

    @Override
    @Nullable
    ScrubSlice withPin(Function<PinnedVersion, @Nullable ScrubSlice> open) {
        return hints.exclusively(
                () -> hints.pin() instanceof PinnedVersion pinned ? open.apply(pinned) : ScrubSlice.NOTHING);
    }

    @Override
    ScrubSlice missing() {
        // The FileWatch copies a deleted hint file back from its open descriptor, so this is no damage.
        return ScrubSlice.NOTHING;
    }

    @Override
    Slices resume(ReadOnlyStoreFile bytes, StateFile.FileVersion version) {
        StateFile file = StateFile.openReadOnly(path, bytes, HintFile.ROWS);
        if (file == null || file.fileVersion().isShorterThan(version)) {
            // A truncated file opens silently at an older version, whose hints are all intact.
            throw new StoreBrokenException("the file " + path + " has lost its end: it has "
                    + (file == null ? "nothing" : file.fileVersion()) + ", and should have at least " + version);
        }
        return end -> read(file, end);
    }

    private ScrubSlice read(StateFile file, long end) {
        StateCursor cursor = file.cursor(first);
        long rows = 0;
        for (byte[] rowKey = cursor.next(); rowKey != null; rowKey = cursor.next()) {
            // Throws if the key is malformed.
            StateKeys.hint(rowKey);
            // Decoding verifies the checksum. The digest also finds a state that was altered in memory before that was
            // computed.
            if (StateDigest.of(cursor.state()) != cursor.digest()) {
                throw new StoreBrokenException("the file " + path
                        + " has a state that does not match its digest at key " + StateFormat.fingerprint(rowKey));
            }
            rows++;
            if (bytesRead() >= end) {
                // With a zero appended, this is the lowest key after it.
                first = Arrays.copyOf(rowKey, rowKey.length + 1);
                return ScrubSlice.sound(rows, /* bytes= */ 0, /* more= */ true);
            }
        }
        return ScrubSlice.sound(rows, /* bytes= */ 0, /* more= */ false);
    }
}
