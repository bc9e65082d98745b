package dev.gramme.cli.backup;

import dev.gramme.cli.backup.BackupSource.UnavailableException;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import java.io.IOException;
import java.util.List;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the records of several owners side by side, in the order of keys, and merges the states of each key. */
final class OwnersMerge {
    private final List<Reading> readings;

    /** @param owners at the first of the records to read */
    OwnersMerge(List<BackupSource.Cursor> owners) {
        this.readings = owners.stream().map(Reading::new).toList();
    }

    /** Returns the owner that did not deliver its records, if {@link #write} ended with that. */
    List<BackupSource> failed() {
        return readings.stream()
                .filter(reading -> reading.failed)
                .map(reading -> reading.cursor.source())
                .toList();
    }

    /** @param hints are merged as well, and removed */
    void write(TreeMap<Key, VersionSet> hints, BackupFileWriter writer) throws UnavailableException, IOException {
        PriorityQueue<Reading> next = new PriorityQueue<>((a, b) -> a.key().compareTo(b.key()));
        for (Reading reading : readings) {
            if (reading.advance()) {
                next.add(reading);
            }
        }
        while (!next.isEmpty() || !hints.isEmpty()) {
            Key key = next.isEmpty()
                            || (!hints.isEmpty()
                                    && hints.firstKey().compareTo(next.peek().key()) < 0)
                    ? hints.firstKey()
                    : next.peek().key();
            VersionSet state = hints.remove(key);
            while (!next.isEmpty() && next.peek().key().equals(key)) {
                Reading reading = next.remove();
                state = state == null ? reading.state() : state.mergeAndRemember(reading.state());
                if (reading.advance()) {
                    next.add(reading);
                }
            }
            if (state == null) {
                throw new IllegalStateException("there is no state for key " + key);
            }
            writer.add(new Message.KeyState(key, StateDigest.of(state), state));
        }
    }

    /** The current record of one owner. */
    private static final class Reading {
        final BackupSource.Cursor cursor;
        private Message.@Nullable KeyState record;
        boolean failed;

        Reading(BackupSource.Cursor cursor) {
            this.cursor = cursor;
        }

        boolean advance() throws UnavailableException {
            failed = true;
            record = cursor.next();
            failed = false;
            return record != null;
        }

        Key key() {
            return current().key();
        }

        VersionSet state() {
            return current().state();
        }

        private Message.KeyState current() {
            if (record == null) {
                throw new IllegalStateException("there are no more records");
            }
            return record;
        }
    }
}
