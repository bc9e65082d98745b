package dev.gramme.runtime.doctor;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Upkeep;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes this node's report of its certificates and of the last backup, and merges those of all members. */
public final class LocalUpkeep {
    public static final ClusterReports.Topic<Upkeep> TOPIC = new ClusterReports.Topic<>("upkeep", Upkeep.class);

    private LocalUpkeep() {}

    /** @param expiries by the flag that names a certificate */
    public static Upkeep of(NodeId self, @Nullable LastBackup lastBackup, Map<String, Instant> expiries) {
        List<Upkeep.Expiry> certificates = new ArrayList<>();
        expiries.forEach((flag, ends) -> certificates.add(new Upkeep.Expiry(self.name(), flag, ends.toString())));
        return new Upkeep(lastBackup, certificates, List.of());
    }

    /** A member that was down has missed a backup, so the youngest one counts. */
    public static Upkeep merge(SortedMap<NodeId, Optional<Upkeep>> answers) {
        List<Upkeep> reports =
                answers.values().stream().flatMap(Optional::stream).toList();
        return new Upkeep(
                reports.stream()
                        .flatMap(report -> Stream.ofNullable(report.lastBackup()))
                        .min(Comparator.comparingLong(LastBackup::ageSeconds))
                        .orElse(null),
                reports.stream()
                        .flatMap(report -> report.certificates().stream())
                        .sorted(Comparator.comparing(Upkeep.Expiry::ends))
                        .toList(),
                ClusterReports.silent(answers));
    }
}
