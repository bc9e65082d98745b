package dev.gramme.storage.scrub;

import dev.gramme.storage.directory.LogSalt;
import dev.gramme.storage.log.IntactFrames;
import dev.gramme.storage.log.LogRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Scrubs the commit log, one segment in each call.
 *
 * <p>While the node runs, a damaged segment loses nothing, because its mutations are also in memory or in the data
 * files. So {@code onDamage} requests a checkpoint, which writes them all to those files, and then moves the segment to
 * the quarantine.
 */
final class LogCheck implements ScrubTask {
    private final Iterator<LogRecovery.Segment> segments;
    private final LogSalt salt;
    private final BiConsumer<Path, String> onDamage;

    /**
     * @param segments each with the offset at which its frames end
     * @param salt tells this directory's segments and frames from foreign ones
     * @param onDamage receives each damaged segment, and a sentence about it
     */
    LogCheck(List<LogRecovery.Segment> segments, LogSalt salt, BiConsumer<Path, String> onDamage) {
        this.segments = segments.iterator();
        this.salt = salt;
        this.onDamage = onDamage;
    }

    @Override
    public ScrubSlice next() {
        if (!segments.hasNext()) {
            return ScrubSlice.NOTHING;
        }
        LogRecovery.Segment segment = segments.next();
        try (FileChannel channel = FileChannel.open(segment.file(), StandardOpenOption.READ)) {
            return check(segment, channel);
        } catch (NoSuchFileException deletedByCheckpoint) {
            return ScrubSlice.sound(/* rows= */ 0, /* bytes= */ 0, segments.hasNext());
        } catch (IOException failure) {
            throw new UncheckedIOException(segment.file() + " could not be read", failure);
        }
    }

    /** @param channel of the segment's file */
    ScrubSlice check(LogRecovery.Segment segment, FileChannel channel) throws IOException {
        IntactFrames intact = IntactFrames.of(segment, channel, salt);
        long frames = intact.count();
        long offset = intact.end();
        if (offset >= segment.bytes()) {
            return ScrubSlice.sound(frames, segment.bytes(), segments.hasNext());
        }
        if (Files.notExists(segment.file())) {
            // A checkpoint has taken the segment out of the log meanwhile, and the log writes over its file.
            return ScrubSlice.sound(frames, offset, segments.hasNext());
        }
        String what = "log segment " + segment.file() + " is damaged at byte " + offset;
        onDamage.accept(segment.file(), what);
        ScrubFinding found = ScrubFinding.now(segment.file(), offset, what);
        return new ScrubSlice(frames, segment.bytes(), segments.hasNext(), List.of(found));
    }
}
