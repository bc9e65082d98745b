package dev.gramme.cli.bulk;

import dev.gramme.api.ImportResult;
import dev.gramme.model.text.Units;
import dev.gramme.tools.NewFile;
import dev.gramme.tools.StateDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an import, kept in a file so that an interrupted import can resume.
 *
 * <p>The entries of the input are numbered in order. The cluster acknowledges them in any order. The file holds the
 * number up to which all of them are done. The entries acknowledged beyond it are written again after an
 * interruption, which changes nothing. Thread-safe.
 */
final class ImportProgress {
    private static final int SAVE_EVERY = 1_000;
    private static final int BAR_WIDTH = 30;

    private final String identity;
    /** The addresses of the nodes that this run asks. */
    private final List<String> nodes;
    /** The numbers of the finished entries beyond {@link #done}, skipped ones included. Entries count from 1. */
    private final TreeSet<Long> doneAhead = new TreeSet<>();

    /** Those of {@link #doneAhead} that were skipped: refused, expired, or not written because of other values. */
    private final Set<Long> skippedAhead = new HashSet<>();

    private final RepeatedKeys repeated = new RepeatedKeys();
    private final long startNanos = System.nanoTime();
    /** Null if the progress is not saved, because the input is a stream or no file is writable. */
    private @Nullable Path file;

    private String importId = newImportId();
    /** The entries that earlier runs have written, which do not count for the rate. */
    private long acknowledgedAtStart;
    /** All entries up to this number are finished: acknowledged or skipped. */
    private long done;
    /** The value of {@link #done} at the last save. */
    private long saved;
    /** The skipped entries up to {@link #done}. A resumed import reads the later ones again. */
    private long skipped;
    /** The part of {@link #skipped} that earlier runs left out. */
    private long skippedBefore;

    /** Acknowledged entries whose keys had the same values already. */
    private long foundEqual;
    /** Entries that were not written because their keys have other values. */
    private long keptOthers;
    /** Entries whose values have all expired since they were exported. */
    private long expired;

    private long retries;
    private boolean saveFailed;

    /**
     * @param identity a hexadecimal hash of the input and the bucket; saved progress must have one that begins with it
     * @param nodes the addresses of the nodes to ask
     */
    ImportProgress(String identity, List<String> nodes) {
        this.identity = identity;
        this.nodes = List.copyOf(nodes);
    }

    /**
     * Returns the default places for the progress file: next to the imported file, or else in the user's state
     * directory (XDG Base Directory Specification).
     *
     * @param file null if it is in S3
     * @param environment returns an environment variable's value, or null
     */
    static List<Path> defaultFiles(@Nullable Path file, String identity, UnaryOperator<String> environment) {
        List<Path> places = new ArrayList<>();
        if (file != null) {
            places.add(file.resolveSibling(file.getFileName() + ".gramme-import"));
        }
        StateDirectory.of(environment).ifPresent(state -> places.add(state.resolve(identity + ".gramme-import")));
        return places;
    }

    /**
     * Loads the progress of an earlier run, and saves the progress from now on in the first writable file.
     *
     * @param files candidates; each holds one line with the identity, the number of entries done, the id, the number
     *     of entries skipped, and the nodes
     * @param restart whether to ignore the progress of earlier runs
     * @return the error if no file is writable, else null
     * @throws IOException if one of the files is not a progress file, or is about nodes that may be another cluster's
     */
    synchronized @Nullable IOException useFirstWritable(List<Path> files, boolean restart) throws IOException {
        IOException firstError = null;
        for (Path candidate : files) {
            load(candidate, restart);
            file = candidate;
            try {
                save();
                return null;
            } catch (IOException e) {
                firstError = firstError == null ? e : firstError;
                // This file can't be deleted at the end, so its progress must not be used: the next import would skip
                // entries that it has to write.
                begin(0, 0, newImportId());
            }
        }
        file = null;
        return firstError;
    }

    private void load(Path candidate, boolean restart) throws IOException {
        if (!Files.isRegularFile(candidate)) {
            return;
        }
        String[] fields = Files.readString(candidate).strip().split(" ", -1);
        if (!String.join(" ", fields).matches("[0-9a-f]+ [0-9]{1,18}( [0-9a-f]+ [0-9]{1,18}( http[^ ]+)?)?")) {
            throw new IOException(candidate
                    + " is not the progress file of an import. Remove it, or choose another file with --progress-file");
        }
        // Ignores the progress of another import, and a line in the short format, which has no import id.
        if (restart || !fields[0].startsWith(identity) || fields.length < 4) {
            return;
        }
        String savedDone = fields[1];
        String savedImportId = fields[2];
        String savedSkipped = fields[3];
        String savedNodes = fields.length > 4 ? fields[4] : null;
        // Without a node in common, this may be another cluster, which lacks the entries that are already done.
        if (savedNodes != null
                && Collections.disjoint(nodes, List.of(savedNodes.split(",")))
                && !savedDone.equals("0")) {
            throw new IOException("this import was interrupted at " + savedNodes + ". To continue it at another node of"
                    + " the same cluster, name one of these in --url too. For another cluster, add --restart");
        }
        begin(Long.parseLong(savedDone), Long.parseLong(savedSkipped), savedImportId);
    }

    private void begin(long doneBefore, long skippedThen, String jobId) {
        done = doneBefore;
        acknowledgedAtStart = doneBefore - skippedThen;
        skipped = skippedThen;
        skippedBefore = skippedThen;
        importId = jobId;
    }

    /** Forgets the progress of earlier runs, also in the file. */
    synchronized void startOver() throws IOException {
        begin(0, 0, newImportId());
        save();
    }

    private static String newImportId() {
        return HexFormat.of().toHexDigits(UUID.randomUUID().getMostSignificantBits());
    }

    /**
     * Returns the id that is part of this import's idempotency keys. A resumed import keeps it, so that nodes recognize
     * the writes that it repeats.
     */
    synchronized String importId() {
        return importId;
    }

    synchronized long done() {
        return done;
    }

    /** Returns the number of entries acknowledged, in this run and before. */
    synchronized long acknowledged() {
        return done - skipped + doneAhead.size() - skippedAhead.size();
    }

    /** Finishes an entry that was not written. */
    synchronized void skipped(long number) {
        skippedAhead.add(number);
        acknowledged(number, /* wasEqual= */ false);
    }

    /** Returns the number of entries that earlier runs of this import left out. */
    synchronized long skippedBefore() {
        return skippedBefore;
    }

    /** Tracks the keys of the written entries, in this run and before. */
    RepeatedKeys repeated() {
        return repeated;
    }

    /** @param invalid the number of entries that were skipped as invalid */
    synchronized ImportResult result(String bucket, long invalid) {
        long entries = Math.max(0, acknowledged() - repeated.count());
        return new ImportResult(bucket, entries, foundEqual, invalid, keptOthers, expired, repeated.count());
    }

    synchronized void expired(long number) {
        expired++;
        skipped(number);
    }

    /** Finishes an entry whose write has ended, and counts it by its result. */
    synchronized void done(EntryWrite write) {
        long number = write.entry().number();
        if (write.keptOthers()) {
            keptOthers++;
            skipped(number);
        } else if (write.isExpired()) {
            expired(number);
        } else {
            repeated.add(write.entry());
            acknowledged(number, write.foundEqual());
        }
    }

    /**
     * Marks an entry as finished, advances {@link #done} up to the next unfinished one, and saves now and then. Skipped
     * entries pass through here too, after they have been added to {@link #skippedAhead}.
     */
    synchronized void acknowledged(long number, boolean wasEqual) {
        foundEqual += wasEqual ? 1 : 0;
        doneAhead.add(number);
        while (!doneAhead.isEmpty() && doneAhead.first() == done + 1) {
            doneAhead.pollFirst();
            done++;
            skipped += skippedAhead.remove(done) ? 1 : 0;
        }
        if (done - saved >= SAVE_EVERY) {
            saved = done;
            try {
                save();
            } catch (IOException e) {
                // A full disk here is no reason to stop the import.
                if (!saveFailed) {
                    saveFailed = true;
                    System.err.println("gramme: warning: can't save the progress (" + e + "); the import continues");
                }
            }
        }
    }

    synchronized void retried() {
        retries++;
    }

    /** Whether the import can resume after an interruption. */
    synchronized boolean canResume() {
        return file != null;
    }

    /** Saves the progress. The old file stays until the new one is complete. */
    synchronized void save() throws IOException {
        if (file == null) {
            return;
        }
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        Path next = file.resolveSibling(file.getFileName() + ".new");
        String asked = nodes.isEmpty() ? "" : " " + String.join(",", nodes);
        String line = identity + " " + done + " " + importId + " " + skipped + asked + "\n";
        NewFile.writeAtomically(file, next, line, StandardCharsets.UTF_8);
        saved = done;
    }

    synchronized void deleteFile() throws IOException {
        if (file != null) {
            Files.deleteIfExists(file);
        }
    }

    /**
     * Returns, for example, {@code [######....]  42%  43820 of 104334  5210/s  3 retries}. The length of a stream is
     * unknown, so it has no bar.
     */
    synchronized String bar(@Nullable Long total) {
        long acknowledged = acknowledged();
        double seconds = Math.max(0.001, (System.nanoTime() - startNanos) / 1e9);
        String rate = String.format(
                Locale.ROOT, "%.0f/s  %d retries", (acknowledged - acknowledgedAtStart) / seconds, retries);
        if (total == null) {
            return acknowledged + " records  " + rate;
        }
        // The total also counts entries that are left out.
        long finished = done + doneAhead.size();
        double share = total == 0 ? 1 : Math.min(1, (double) finished / total);
        return String.format(
                Locale.ROOT,
                "%s %3.0f%%  %d of %d  %s",
                Units.bar(share, BAR_WIDTH),
                Math.floor(share * 100),
                finished,
                total,
                rate);
    }
}
