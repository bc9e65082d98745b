package dev.gramme.tools.backup;

import dev.gramme.api.Json;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.api.cluster.RingOwners;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.protocol.backup.sources.BackupSources;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.tools.backup.source.BackupSource;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Rings in which every member owns every partition, unless a method says otherwise. */
final class FakeRings {
    private FakeRings() {}

    /** Returns the answer to {@code GET /v1/cluster/ring}. */
    static Reply reply(int partitions, List<String> members) {
        return Reply.json(Json.tree(ring(1, partitions, members, null)).toString());
    }

    static Reply changing(List<String> before, List<String> after) {
        return Reply.json(Json.tree(ring(1, 1, before, ring(2, 1, after, null))).toString());
    }

    /** Returns a ring of one partition, which only some of the members own. */
    static Reply ownedBy(List<String> owners, List<String> members) {
        RingHead head = new RingHead(1, "0", owners.size(), 1, members, null);
        return Reply.json(Json.tree(new RingOwners(head, List.of(owners), null)).toString());
    }

    private static RingOwners ring(long version, int partitions, List<String> members, @Nullable RingOwners next) {
        return new RingOwners(
                new RingHead(version, "0", members.size(), partitions, members, null),
                Collections.nCopies(partitions, members),
                next);
    }

    /** The ring has one partition, and the sources that say they own it. */
    static MemberSurvey survey(List<BackupSource> sources) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        sources.forEach(
                source -> members.put(source.nodeId(), new RingMember(source.nodeId(), "", RingMember.DEFAULT_WEIGHT)));
        List<NodeId> owners = sources.stream()
                .filter(source -> source.owns(0))
                .map(BackupSource::nodeId)
                .toList();
        Ring ring = new Ring(1, owners.size(), members, List.of(owners));
        List<MemberReport> reports = members.keySet().stream()
                .map(id -> new MemberReport(id, "", ring, null, Set.of()))
                .toList();
        return new MemberSurvey(BackupSources.ofCluster(reports.getFirst(), reports), sources, new TreeMap<>());
    }
}
