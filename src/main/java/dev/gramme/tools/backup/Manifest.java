package dev.gramme.tools.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.backup.restore.BackedUpTransactions;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.backup.migration.OldBackups;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The manifest of one backup: its files with their checksums, and the properties of the cluster.
 *
 * <p>A manifest is stored as a JSON object with two fields: {@code manifest}, and the {@code sha256} of the manifest
 * written without white space. It is written last, so an interrupted backup has none.
 */
public record Manifest(String name, BackupManifest content) {
    /** {@link OldBackups} reads the earlier ones. */
    static final int FORMAT = 5;

    /** The same layout, for a cluster whose version has not risen. Version 0.9 restores only such backups. */
    static final int PREVIOUS_FORMAT = 4;

    static final String CLUSTER_SCOPE = "cluster";

    static final String FOLDER = "manifests/";

    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String EXTENSION = ".json";

    private static final Pattern DATED = Pattern.compile("[0-9]{8}T[0-9]{6}Z");

    /** Orders the names of backups. A manifest that somebody has renamed must not pass for the newest. */
    private static final Comparator<String> BY_AGE = Comparator.comparing(
                    (String name) -> DATED.matcher(name).lookingAt())
            .thenComparing(Comparator.naturalOrder());

    static String file(String name) {
        return FOLDER + name + EXTENSION;
    }

    /** Names a backup after its beginning in UTC, or later if that is needed to sort it after the last one. */
    static String nameAfter(List<String> names, Instant began) {
        Instant earliest = names.stream()
                .map(Manifest::timeOf)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH)
                .plusSeconds(1);
        return NAME.format(began.isBefore(earliest) ? earliest : began);
    }

    /** Returns the time in a backup's name; the epoch if somebody has renamed it. */
    static Instant timeOf(String name) {
        try {
            return NAME.parse(name, Instant::from);
        } catch (DateTimeParseException renamed) {
            return Instant.EPOCH;
        }
    }

    static void write(Archive backup, String name, JsonNode content) throws IOException {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.set("manifest", content);
        document.put("sha256", checksum(content));
        backup.write(file(name), Bytes.utf8(document + "\n").array());
        backup.location().sync(FOLDER);
    }

    /**
     * Reads a manifest and verifies its checksum.
     *
     * @throws IOException naming the file and what is wrong with it
     */
    static Manifest read(Archive backup, String name) throws IOException {
        String file = backup.location().describe(file(name));
        byte[] json = backup.read(file(name));
        JsonNode document;
        try {
            document = Json.tree(json);
        } catch (IOException e) {
            throw new DamageException(file, "it is not valid JSON", e);
        }
        JsonNode content = document.path("manifest");
        if (!content.isObject()
                || !checksum(content).equals(document.path("sha256").asText())) {
            throw new DamageException(file, "its checksum does not match", null);
        }
        int format = content.path("format").asInt();
        if (format < 1 || format > FORMAT) {
            throw new IOException(file + " has format " + content.path("format").asText()
                    + ", which this version of gramme can't read");
        }
        return new Manifest(name, OldBackups.manifest(content));
    }

    /** Returns the names of all backups, the oldest first. */
    public static List<String> names(Archive backup) throws IOException {
        return List.copyOf(written(backup).keySet());
    }

    /** Returns when each manifest was written, by the clock of the storage. */
    static SortedMap<String, Instant> written(Archive backup) throws IOException {
        SortedMap<String, Instant> times = new TreeMap<>(BY_AGE);
        for (Location.Entry file : backup.location().list(FOLDER)) {
            if (file.name().endsWith(EXTENSION)) {
                times.put(file.name().substring(0, file.name().length() - EXTENSION.length()), file.modified());
            }
        }
        return times;
    }

    private static String checksum(JsonNode content) {
        return HexFormat.of().formatHex(Bytes.utf8(content.toString()).sha256().array());
    }

    String cluster() {
        return content.cluster();
    }

    /** Returns Q, the number of partitions of the cluster. */
    int partitions() {
        return content.partitions();
    }

    /** Whether all members contributed to the backup. */
    boolean isOfAllMembers() {
        return isOfCluster() && content.unanswered().isEmpty();
    }

    /**
     * Whether the backup may hold a part of a transaction. That is so if its data shows an unfinished one, or if the
     * manifest says that transactions may have run meanwhile. Older manifests do not say, and then a commit since the
     * backup began counts.
     */
    public boolean isDuring(BackedUpTransactions transactions) {
        if (content.consistent()) {
            return false;
        }
        Boolean recorded = content.duringTransactions();
        return transactions.hasUnfinished()
                || (recorded != null
                        ? recorded
                        : transactions.lastCommitMillis()
                                >= Instant.parse(content.began()).toEpochMilli());
    }

    /** Returns the warning for a backup that may hold a part of a transaction. */
    public String describeInconsistency() {
        return "backup " + name + " may not be consistent: it was made without a snapshot, so it can hold a part of a"
                + " transaction";
    }

    static boolean hasStrong(List<Bucket> buckets) {
        return buckets.stream().anyMatch(bucket -> Bucket.STRONG.equals(bucket.consistency()));
    }

    public long keyCount() {
        return content.records();
    }

    public long bytes() {
        return content.bytes();
    }

    List<BackupManifest.File> files() {
        return content.files();
    }

    public boolean isComplete() {
        return !content.incomplete() && content.missing().isEmpty();
    }

    public Instant ended() {
        return Instant.parse(content.ended());
    }

    /** Returns a time before which all that was deleted or replaced is absent from the chain; the epoch if unknown. */
    Instant oldestData(BackupManifest.File file) {
        if (file.oldestData() instanceof String time) {
            return Instant.parse(time);
        }
        return DataFiles.isIncrement(file.file()) || file.changes() != null
                ? Instant.EPOCH
                : Instant.parse(content.began());
    }

    /** The data files that it names. Of a chain, that is only the last. */
    Stream<String> fileNames() {
        return files().stream().flatMap(OldBackups::namesIn);
    }

    boolean isOfCluster() {
        return content.scope().equals(CLUSTER_SCOPE);
    }

    /** Whether it is a complete backup of the whole cluster. */
    boolean isWhole() {
        return isComplete() && isOfCluster();
    }

    /** Whether none of its files is missing or known to be damaged. */
    boolean isSound(DataFiles files) {
        return fileNames().allMatch(files::isSound);
    }

    Retention.Backup describe(boolean isSound) {
        long values = files().stream()
                .flatMap(file -> Stream.ofNullable(file.chain()))
                .mapToLong(BackupManifest.Head::values)
                .sum();
        return new Retention.Backup(
                name,
                content.clusterId(),
                ended(),
                Instant.parse(content.endedLocally()),
                content.scope(),
                isComplete() && isSound,
                isOfAllMembers(),
                // Otherwise the last snapshot would stay forever once the last strong table is deleted.
                content.consistent() || !hasStrong(content.buckets()),
                new Retention.Size(keyCount(), OldBackups.isOld(content) ? null : values));
    }
}
