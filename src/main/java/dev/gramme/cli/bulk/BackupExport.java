package dev.gramme.cli.bulk;

import dev.gramme.api.KeyList;
import dev.gramme.api.KeyName;
import dev.gramme.api.Siblings;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.tools.backup.StoredBackup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.DoubleConsumer;

/**
 * Reads a bucket from a backup for {@code gramme export --from}. It converts the stored versions into the entries that
 * a node's listing would return, so that {@link ExportLines} writes the same format as for a live {@link Export}.
 */
final class BackupExport {
    /** Keys that are written at once. */
    private static final int BATCH_KEYS = 100;

    private final byte[] prefix;
    private final ExportLines lines;
    private final List<KeyList.ListedKey> batch = new ArrayList<>();
    private boolean hasValues;

    BackupExport(String prefix, ExportLines lines) {
        this.prefix = prefix.getBytes(StandardCharsets.UTF_8);
        this.lines = lines;
    }

    /**
     * Returns whether the bucket has any values, with or without the prefix.
     *
     * @throws IOException if a file of the backup is damaged, or the output can't be written
     */
    boolean run(StoredBackup backup, String bucket, DoubleConsumer show) throws IOException {
        backup.readValues(bucket, this::add, show);
        lines.write(batch);
        return hasValues;
    }

    private void add(Key key, List<Version> siblings) throws IOException {
        hasValues = true;
        byte[] name = key.name().array();
        if (name.length < prefix.length || !Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length)) {
            return;
        }
        KeyName named = KeyName.of(key.bucket(), name, key.sort().array());
        batch.add(new KeyList.ListedKey(
                named.key(),
                named.keyBase64(),
                named.sort(),
                named.sortBase64(),
                null,
                siblings.stream().map(BackupExport::sibling).toList()));
        if (batch.size() == BATCH_KEYS) {
            lines.write(batch);
            batch.clear();
        }
    }

    private static Siblings.Sibling sibling(Version version) {
        Content content = version.content();
        byte[] value = content.value().array();
        return new Siblings.Sibling(
                // The dot is the unique id of the write that made this version.
                version.dot().toString(),
                Instant.ofEpochMilli(HybridLogicalClock.millis(version.time())).toString(),
                false,
                content.contentType(),
                content.userMetadata(),
                Base64.getEncoder().encodeToString(value),
                content.encoding().isEmpty() ? null : content.encoding(),
                content.expiresMillis() == 0
                        ? null
                        : Instant.ofEpochMilli(content.expiresMillis()).toString(),
                KeyName.textOf(value));
    }
}
