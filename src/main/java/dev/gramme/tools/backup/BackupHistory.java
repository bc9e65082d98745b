package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupList;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.Workers;
import dev.gramme.tools.backup.chain.DamageMarkers;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.backup.migration.OldBackups;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups of an archive, as listed at one moment. It warns of damaged manifests, and passes over them. Thread-safe.
 */
public final class BackupHistory {
    /** If so many manifests do not fit the encryption key, the key is wrong. */
    private static final int KEY_WITNESSES = 5;

    private record Described(Retention.Backup backup, BackupList.Listed listed) {}

    private final Archive archive;
    private final SortedMap<String, Instant> written;
    private final Set<String> damaged = new ConcurrentSkipListSet<>();

    public BackupHistory(Archive archive) throws IOException {
        this.archive = archive;
        this.written = Manifest.written(archive);
    }

    /** The oldest first. */
    List<String> names() {
        return List.copyOf(written.keySet());
    }

    /** Returns when the manifest was written, by the clock of the storage. */
    Instant written(String name) {
        return Objects.requireNonNull(written.get(name));
    }

    /** Returns the backups whose manifests have turned out damaged so far. */
    List<String> damaged() {
        return List.copyOf(damaged);
    }

    /** Returns null if the manifest is damaged, or was removed. */
    @Nullable
    Manifest read(String name) throws IOException {
        try {
            return Manifest.read(archive, name);
        } catch (NoSuchFileException removed) {
            return null;
        } catch (DamageException e) {
            if (e.mayBeWrongKey() && !isKeyRight()) {
                throw e;
            }
            if (damaged.add(name)) {
                System.err.println("gramme: warning: backup " + name + " is ignored: " + e.getMessage());
            }
            return null;
        }
    }

    private boolean isKeyRight() throws IOException {
        for (String name : names().subList(0, Math.min(KEY_WITNESSES, written.size()))) {
            try {
                Manifest.read(archive, name);
                return true;
            } catch (DamageException | NoSuchFileException noWitness) {
                // The next one may tell.
            }
        }
        return false;
    }

    /** Returns the newest of these backups that meets a condition, or null. */
    @Nullable
    Manifest newest(List<String> names, Predicate<Manifest> condition) throws IOException {
        for (String name : names.reversed()) {
            if (read(name) instanceof Manifest manifest && condition.test(manifest)) {
                return manifest;
            }
        }
        return null;
    }

    List<String> namesBefore(Manifest later) {
        return List.copyOf(written.headMap(later.name()).keySet());
    }

    /** Reads all manifests, several at a time, and keeps a part of each. */
    <T> List<T> readAll(Function<Manifest, T> part) throws IOException, InterruptedException {
        return readAll(names(), part);
    }

    private <T> List<T> readAll(List<String> names, Function<Manifest, T> part)
            throws IOException, InterruptedException {
        Map<String, T> parts = new ConcurrentSkipListMap<>();
        Workers.forEach(names, "manifests read", name -> {
            if (read(name) instanceof Manifest manifest) {
                parts.put(name, part.apply(manifest));
            }
        });
        return List.copyOf(parts.values());
    }

    /**
     * Returns the whole backups with which this one must be compared to notice a loss. Its manifest names them, so that
     * all earlier ones are read only if one of these is gone.
     */
    List<Retention.Backup> predecessors(Manifest manifest) throws IOException, InterruptedException {
        List<String> named = manifest.content().predecessors();
        List<Retention.Backup> found = readAll(named, each -> each.describe(true));
        if (!OldBackups.isOld(manifest.content()) && found.size() == named.size()) {
            return found;
        }
        return readAll(namesBefore(manifest), each -> each.describe(true)).stream()
                .filter(each -> each.isGood() && each.scope().equals(Manifest.CLUSTER_SCOPE))
                .toList();
    }

    /** Returns the {@link BackupManifest#predecessors} of the backup that follows the last whole one. */
    List<String> predecessorsAfter(Manifest lastWhole, @Nullable String clusterId)
            throws IOException, InterruptedException {
        List<Retention.Backup> candidates = new ArrayList<>(predecessors(lastWhole));
        candidates.add(lastWhole.describe(true));
        Retention.Backup largest = candidates.getFirst();
        Map<String, String> lastOfOthers = new TreeMap<>();
        for (Retention.Backup each : candidates) {
            if (each.size().comparedWith(largest.size()) >= largest.size().comparedWith(each.size())) {
                largest = each;
            }
            if (each.clusterId() instanceof String id && !id.equals(clusterId)) {
                lastOfOthers.put(id, each.name());
            }
        }
        return Stream.concat(Stream.of(largest.name()), lastOfOthers.values().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Describes all backups and their clusters. It reads no data file. */
    public BackupList list() throws IOException, InterruptedException {
        Location location = archive.location();
        List<Location.Entry> stored = location.list(DataFiles.FOLDER);
        DataFiles files =
                new DataFiles(stored.stream().map(Location.Entry::name).toList(), new DamageMarkers(location).files());
        SortedSet<Instant> dataTimes = new ConcurrentSkipListSet<>();
        List<Described> described = readAll(manifest -> {
            for (BackupManifest.File file : manifest.files()) {
                if (manifest.oldestData(file).isAfter(Instant.EPOCH)) {
                    dataTimes.add(manifest.oldestData(file));
                    OldBackups.namesIn(file).forEach(files::keep);
                }
            }
            boolean isSound = manifest.isSound(files);
            return new Described(manifest.describe(isSound), listed(manifest, isSound));
        });
        Map<String, Retention.Spared> spared = Retention.reasonsToSpare(
                described.stream().map(Described::backup).toList());
        List<BackupList.Listed> all = described.stream()
                .map(each -> spared.get(each.backup.name()) instanceof Retention.Spared why
                        ? each.listed.sparedFor(nameOf(why))
                        : each.listed)
                .toList();
        // No manifest dates these: they are of 0.9, of an interrupted backup, or of a damaged or removed manifest.
        Set<String> undated = files.unneeded();
        stored.stream().filter(file -> undated.contains(file.name())).forEach(file -> dataTimes.add(file.modified()));
        Map<String, String> lastOfCluster = new TreeMap<>();
        all.forEach(each -> lastOfCluster.put(String.valueOf(each.clusterId()), each.backup()));
        return new BackupList(
                all,
                readAll(List.copyOf(lastOfCluster.values()), BackupHistory::source),
                damaged(),
                dataTimes.isEmpty() ? null : dataTimes.first().toString());
    }

    private static BackupList.Listed listed(Manifest manifest, boolean isSound) {
        BackupManifest content = manifest.content();
        return new BackupList.Listed(
                manifest.name(),
                content.began(),
                content.ended(),
                content.scope(),
                content.records(),
                content.bytes(),
                manifest.isComplete() && isSound,
                content.consistent(),
                !isSound,
                content.clusterId(),
                /* spared= */ null);
    }

    /** Returns the reason as {@link BackupList.Listed#spared} has it. */
    public static String nameOf(Retention.Spared why) {
        return switch (why) {
            case COLLAPSE -> "collapse";
            case OTHER_CLUSTER -> "other-cluster";
        };
    }

    private static BackupList.Source source(Manifest manifest) {
        BackupManifest content = manifest.content();
        return new BackupList.Source(
                content.cluster(),
                content.clusterId(),
                manifest.name(),
                content.partitions(),
                content.replicas(),
                content.buckets().stream().anyMatch(bucket -> bucket.table() != null),
                content.accessKeys() != null,
                content.setup());
    }
}
