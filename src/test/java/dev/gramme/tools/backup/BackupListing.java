package dev.gramme.tools.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.api.access.AccessKeyList;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.ClusterSetup;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.project.released.Listing;
import dev.gramme.tools.backup.chain.BlockReader;
import dev.gramme.tools.backup.chain.Chain;
import dev.gramme.tools.backup.migration.OldBackups;
import dev.gramme.tools.backup.migration.OldDataFile;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Directory;
import dev.gramme.tools.location.EncryptionKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the whole content of a backup, one item per line. Each released version printed such a list for its own backup,
 * as with {@link Listing} for its data directories.
 */
public final class BackupListing {
    private BackupListing() {}

    /** Prints the content of the backup in the directory {@code arguments[0]}. A key file may follow. */
    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0]), arguments.length > 1 ? EncryptionKey.read(Path.of(arguments[1])) : null)
                .forEach(System.out::println);
    }

    /** Lists the newest backup in {@code directory}. */
    public static List<String> of(Path directory, @Nullable EncryptionKey key) throws IOException {
        Archive archive = new Archive(new Directory(directory), key);
        Manifest manifest = Manifest.read(archive, Manifest.names(archive).getLast());
        List<String> lines = new ArrayList<>();
        lines.add("backup of " + manifest.cluster() + ": " + manifest.partitions() + " partitions, "
                + manifest.keyCount() + " records, " + manifest.bytes() + " bytes");
        for (Bucket bucket : manifest.content().buckets()) {
            ObjectNode fields = fields(bucket);
            if (OldBackups.hasGuessedQuorums(manifest.content())) {
                fields.remove("chosenQuorums");
            }
            lines.add("bucket " + fields);
        }
        if (manifest.content().setup() instanceof ClusterSetup setup) {
            lines.add("setup of " + manifest.content().clusterId() + ": " + new TreeMap<>(setup.members()) + " limits="
                    + setup.keyBytes() + "," + setup.valueBytes());
            setup.accessKeys().forEach(each -> lines.add("grant " + each.name() + " " + grants(each)));
        }
        if (manifest.content().accessKeys() instanceof String keys) {
            Listing.accessKeys(lines, Base64.getDecoder().decode(keys));
        }
        for (BackupManifest.File file : manifest.files()) {
            lines.add("partition " + file.partition() + describe(archive, file, manifest.partitions()));
            new StoredBackup(archive, manifest)
                    .read(
                            file,
                            (page, bytes) -> page.keyStates()
                                    .forEach(each -> lines.add(Listing.record(each.key(), each.state()))));
        }
        return lines;
    }

    /** Returns the keys of the newest backup in {@code directory}, with their states. */
    public static Map<Key, VersionSet> states(Path directory) throws IOException {
        return Archives.states(Archives.last(Archives.in(directory)));
    }

    private static String grants(AccessKeyList.Key key) {
        return key.grants().isEmpty()
                ? key.rights() + " in " + key.buckets()
                : key.grants().stream()
                        .map(each -> each.rights() + " in " + each.buckets())
                        .collect(Collectors.joining(" and "));
    }

    /** Leaves out the fields that a release did not have, if they have their defaults. */
    private static ObjectNode fields(Bucket bucket) {
        ObjectNode fields = (ObjectNode) Json.tree(bucket);
        if (fields.path("resolve").asText().equals("siblings")) {
            fields.remove("resolve");
        }
        if (bucket.consistency().equals(Bucket.EVENTUAL)) {
            fields.remove("consistency");
        }
        if (!bucket.records()) {
            fields.remove("records");
        }
        return fields;
    }

    private static String describe(Archive archive, BackupManifest.File file, int partitions) throws IOException {
        if (file.chain() != null) {
            return " root=" + file.root() + " stamp=" + file.stamp() + " "
                    + Chain.open(new BlockReader(archive), file).names();
        }
        OldDataFile.Facts facts =
                OldDataFile.read(archive, file.file(), file.partition(), partitions, (page, bytes) -> {});
        return " root=" + Long.toHexString(facts.tree().root()) + " sha256=" + facts.sha256() + " stamp=" + file.stamp()
                + (file.changes() == null ? "" : " " + file.changes());
    }
}
