package dev.gramme.cli.backup;

import dev.gramme.api.access.AccessKeyList;
import dev.gramme.api.access.KeyGrant;
import dev.gramme.api.backup.BackupList;
import dev.gramme.api.backup.ClusterSetup;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.backup.BackupHistory;
import dev.gramme.tools.backup.Pruning;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code gramme backup --list}: the backups, and what one must know to found their cluster again. */
final class BackupListText {
    private BackupListText() {}

    static String of(BackupList list) {
        TextTable table = new TextTable().row("BACKUP", "ENDED", "OF", "RECORDS", "SIZE", "STATE");
        for (BackupList.Listed each : list.backups()) {
            table.row(
                    each.backup(),
                    PointInTime.format(Instant.parse(each.ended()), ZoneOffset.UTC),
                    each.scope()
                            + (list.clusters().size() > 1 && each.clusterId() != null ? " " + each.clusterId() : ""),
                    Long.toString(each.records()),
                    Units.bytes(each.bytes()),
                    state(each));
        }
        list.unreadable().forEach(name -> table.row(name, "?", "?", "?", "?", "damaged"));
        return table
                + Stream.of(Retention.Spared.values())
                        .map(why -> spared(list, why))
                        .collect(Collectors.joining())
                + list.clusters().stream()
                        .flatMap(cluster -> describe(cluster).stream())
                        .map(line -> Printable.of(line) + "\n")
                        .collect(Collectors.joining())
                + (list.oldestData() instanceof String time ? oldestData(Instant.parse(time)) : "");
    }

    /** Rounds down, unlike the ends of backups, so that it never claims too much. */
    private static String oldestData(Instant time) {
        return "\noldest data in this location: "
                + PointInTime.format(time.truncatedTo(ChronoUnit.SECONDS), ZoneOffset.UTC) + "\n";
    }

    private static String spared(BackupList list, Retention.Spared why) {
        List<String> names = list.backups().stream()
                .filter(each -> BackupHistory.nameOf(why).equals(each.spared()))
                .map(BackupList.Listed::backup)
                .toList();
        return names.isEmpty()
                ? ""
                : "\n" + Units.count(names.size(), "backup") + " " + Pruning.describe(why) + ": "
                        + Printable.of(names.getFirst() + (names.size() == 1 ? "" : " to " + names.getLast())) + "\n";
    }

    private static String state(BackupList.Listed backup) {
        if (!backup.complete()) {
            return backup.damaged() ? "damaged" : "incomplete";
        }
        return backup.consistent() ? "consistent" : "complete";
    }

    private static List<String> describe(BackupList.Source cluster) {
        ClusterSetup setup = cluster.setup();
        List<String> lines = new ArrayList<>(List.of(""));
        lines.add("cluster " + cluster.cluster()
                + (cluster.clusterId() == null ? "" : " (id " + cluster.clusterId() + ")") + ", as of backup "
                + cluster.lastBackup() + ":");
        lines.add("  settings: --cluster " + cluster.cluster() + " --partitions " + cluster.partitions()
                + " --replicas " + cluster.replicas()
                + (cluster.dynamodb() ? " --dynamodb" : "")
                + (setup == null || setup.keyBytes() == 0
                        ? ""
                        : " --limits-key-bytes " + setup.keyBytes() + " --limits-value-bytes " + setup.valueBytes()));
        if (setup == null) {
            return lines;
        }
        lines.add("  members: "
                + setup.members().entrySet().stream()
                        .map(member -> member.getKey()
                                + (member.getValue().isEmpty() ? "" : " (zone " + member.getValue() + ")"))
                        .collect(Collectors.joining(", ")));
        if (!setup.accessKeys().isEmpty()) {
            lines.add(
                    cluster.restoresAccessKeys()
                            ? "  access keys, for 'gramme restore --access-keys':"
                            : "  access keys, without their secrets:");
        }
        for (AccessKeyList.Key key : setup.accessKeys()) {
            lines.add("    " + key.name() + ": "
                    + key.allGrants().stream().map(KeyGrant::text).collect(Collectors.joining("; "))
                    + (key.dynamodb() ? ", with an AWS secret" : "")
                    + (key.certificate() == null ? "" : ", for the certificate " + key.certificate()));
        }
        return lines;
    }
}
