package dev.gramme.storage.scrub;

import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.StorageContext;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateCursor;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.hint.HintFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Scrubs the hint file. It checks that each hint has a well-formed key, and a state that matches its checksum and
 * digest. Each call reads one slice of about 2 MiB, through a second, read-only opening of the file, while nothing may
 * write to it. If it reads wrong bytes twice in a row, the file is damaged, and is quarantined.
 */
final class HintCheck implements ScrubTask {
    private final HintFile hints;
    private final StorageContext context;
    private final Path path;
    /** Where the next slice begins. */
    private byte[] first = new byte[0];

    HintCheck(HintFile hints, StorageContext context) {
        this.context = context;
        this.hints = hints;
        this.path = context.directory().hintsFile();
    }

    @Override
    public ScrubSlice next() {
        return hints.exclusively(this::readSlice);
    }

    private ScrubSlice readSlice() {
        DamageConfirmation confirmation = new DamageConfirmation();
        StateFile.FileVersion version = hints.fileVersion();
        if (version == null) {
            return ScrubSlice.NOTHING;
        }
        try {
            for (int attempt = 1; ; attempt++) {
                ReadOnlyStoreFile bytes = ReadOnlyStoreFile.open(path, version, context.disk());
                try (bytes) {
                    StateFile file = StateFile.openReadOnly(path, bytes, HintFile.RECORDS);
                    return file == null ? ScrubSlice.sound(0, bytes.bytesRead(), false) : read(file, bytes);
                } catch (RuntimeException broken) {
                    if (confirmation.isConfirmedBy(broken)) {
                        return quarantine(bytes, broken);
                    }
                    if (attempt == DamageConfirmation.ATTEMPTS) {
                        throw context.unavailableFiles().report(path, broken);
                    }
                }
            }
        } catch (NoSuchFileException none) {
            return ScrubSlice.NOTHING;
        } catch (IOException failure) {
            throw new UncheckedIOException(path + " could not be opened for the scrub", failure);
        }
    }

    private ScrubSlice quarantine(ReadOnlyStoreFile bytes, RuntimeException broken) {
        String what = broken instanceof StoreBrokenException
                ? String.valueOf(broken.getMessage())
                : "the file " + path + " can't be read: " + broken.getMessage();
        long offset = bytes.lastOffset();
        String where = " (found by the scrub at byte " + offset + ")";
        hints.quarantine(new StoreBrokenException(what + where, broken));
        return ScrubSlice.damaged(bytes.bytesRead(), ScrubFinding.now(path, offset, what));
    }

    private ScrubSlice read(StateFile file, ReadOnlyStoreFile bytes) {
        long end = bytes.bytesRead() + PartitionCheck.SLICE_BYTES;
        StateCursor cursor = file.cursor(first);
        long records = 0;
        for (byte[] record = cursor.next(); record != null; record = cursor.next()) {
            StateKeys.hint(record);
            if (StateDigest.of(cursor.state()) != cursor.digest()) {
                throw new StoreBrokenException("the file " + path
                        + " has a state that does not match its digest at key " + StateFormat.fingerprint(record));
            }
            records++;
            if (bytes.bytesRead() >= end) {
                first = Arrays.copyOf(record, record.length + 1);
                return ScrubSlice.sound(records, bytes.bytesRead(), true);
            }
        }
        return ScrubSlice.sound(records, bytes.bytesRead(), false);
    }
}
