package dev.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Json;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.cli.NewFile;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.restore.BackedUpTransactions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The manifest of one backup: its files with their checksums, and the properties of the cluster.
 *
 * <p>It is stored as a JSON object with two fields: {@code manifest}, and the {@code sha256} of the manifest written
 * without white space. It is written last, so an interrupted backup has none.
 */
record Manifest(String name, BackupManifest content) {
    /** The newest format, in which a partition may have a second file, with what has changed. */
    static final int FORMAT = 2;

    private static final int FORMAT_WITHOUT_CHANGES = 1;

    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String EXTENSION = ".json";

    static Path directory(Path backup) {
        return backup.resolve("manifests");
    }

    static Path data(Path backup) {
        return backup.resolve("data");
    }

    /** Creates the directories of a backup if there are none. Only their owner may enter them: they hold all values. */
    static void createDirectories(Path backup) throws IOException {
        for (Path each : List.of(data(backup), directory(backup))) {
            Files.createDirectories(each, NewFile.permissions(backup, "rwx------"));
        }
    }

    /** Returns the oldest format that can describe these files, so that older versions can read the backup. */
    static int format(List<BackupManifest.File> files) {
        return files.stream().anyMatch(file -> file.changes() != null) ? FORMAT : FORMAT_WITHOUT_CHANGES;
    }

    /** Writes a manifest and names it after the given time in UTC. */
    static Manifest write(Path backup, Instant time, BackupManifest content) throws IOException {
        String name = NAME.format(time);
        write(backup, name, Json.tree(content));
        return new Manifest(name, content);
    }

    static void write(Path backup, String name, JsonNode content) throws IOException {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.set("manifest", content);
        document.put("sha256", checksum(content));
        Path file = directory(backup).resolve(name + EXTENSION);
        NewFile.writeAtomically(
                file, file.resolveSibling(name + ".part"), document.toPrettyString() + "\n", StandardCharsets.UTF_8);
        BackupFile.fsync(directory(backup));
    }

    /**
     * Reads a manifest and verifies its checksum.
     *
     * @throws IOException naming the file and what is wrong with it
     */
    static Manifest read(Path backup, String name) throws IOException {
        Path file = directory(backup).resolve(name + EXTENSION);
        if (!Files.exists(file)) {
            throw new IOException(
                    "there is no backup '" + name + "' in " + backup + ". Available backups: " + names(backup));
        }
        JsonNode document;
        try {
            document = Json.tree(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new IOException(file + " is damaged: it is not valid JSON", e);
        }
        JsonNode content = document.path("manifest");
        if (!content.isObject()
                || !checksum(content).equals(document.path("sha256").asText())) {
            throw new IOException(file + " is damaged: its checksum does not match");
        }
        int format = content.path("format").asInt();
        if (format < FORMAT_WITHOUT_CHANGES || format > FORMAT) {
            throw new IOException(file + " has format " + content.path("format").asText()
                    + ", which this version of gramme can't read");
        }
        return new Manifest(name, Json.read(Json.write(content), BackupManifest.class));
    }

    /** Returns the names of all backups, the oldest first. */
    static List<String> names(Path backup) throws IOException {
        if (!Files.isDirectory(directory(backup))) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory(backup))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(EXTENSION))
                    .map(file -> file.substring(0, file.length() - EXTENSION.length()))
                    .sorted()
                    .toList();
        }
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
        return content.scope().equals("cluster") && content.unanswered().isEmpty();
    }

    /** Whether the backup may hold a part of a transaction. If an older version made it, only its records can tell. */
    boolean isDuring(BackedUpTransactions transactions) {
        Boolean recorded = content.duringTransactions();
        return transactions.hasUnfinished()
                || (recorded != null
                        ? recorded
                        : transactions.lastCommitMillis()
                                >= Instant.parse(content.began()).toEpochMilli());
    }

    long records() {
        return content.records();
    }

    long bytes() {
        return content.bytes();
    }

    List<BackupManifest.File> files() {
        return content.files();
    }
}
