package dev.gramme.protocol.backup.sources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.InMemoryIncompletePartitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each ring has one partition, and each letter names one of its owners. */
class PartitionReadTest {
    private static List<NodeId> ids(String letters) {
        return letters.chars()
                .mapToObj(letter -> new NodeId(Character.toString(letter)))
                .toList();
    }

    private static Ring ring(long version, String owners) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        ids(owners).forEach(id -> members.put(id, new RingMember(id, "", RingMember.DEFAULT_WEIGHT)));
        return new Ring(version, owners.length(), members, List.of(ids(owners)));
    }

    private final List<MemberReport> answering = new ArrayList<>();
    private final Map<String, ReplicaCondition> conditions = new TreeMap<>();

    private void answer(String members, Ring settled, @Nullable Ring target) {
        ids(members).forEach(id -> answering.add(new MemberReport(id, "1", settled, target, Set.of())));
    }

    /** The first that has answered is the named node, and all owners have the same root. */
    private PartitionRead read() {
        PartitionRead read = new PartitionRead(BackupSources.ofCluster(answering.getFirst(), answering), 0, false);
        for (NodeId owner = read.nextOwner(); owner != null; owner = read.nextOwner()) {
            read.answered(owner, 1, conditions.getOrDefault(owner.name(), ReplicaCondition.INTACT));
        }
        return read;
    }

    @ParameterizedTest
    @CsvSource({
        "a,a,true",
        "ab,b,true",
        "abc,c,false",
        "abc,bc,true",
        "abcd,a,false",
        "abcd,ad,true",
        "abcde,ab,false",
        "abcde,ace,true"
    })
    void half_of_the_owners_make_a_read_complete(String owners, String up, boolean isComplete) {
        answer(up, ring(1, owners), null);
        assertThat(read().isComplete()).isEqualTo(isComplete);
        assertThat(read().isOfAllMembers()).isEqualTo(up.equals(owners));
    }

    @ParameterizedTest
    @CsvSource({"abcd,true", "ab,true", "bcd,true", "bc,false", "ad,false"})
    void a_change_needs_half_of_both_rings(String up, boolean isComplete) {
        answer(up, ring(1, "abc"), ring(2, "abd"));
        conditions.put("d", ReplicaCondition.RECEIVING);
        assertThat(read().isComplete()).isEqualTo(isComplete);
        assertThat(read().conditions()).isEqualTo(ids(up));
    }

    @Test
    void once_a_change_has_ended_anywhere_all_new_owners_are_read() {
        answer("acd", ring(1, "abc"), ring(2, "abd"));
        answer("b", ring(2, "abd"), null);
        assertThat(read().conditions()).isEqualTo(ids("abcd"));
    }

    @ParameterizedTest
    @EnumSource(names = {"RECEIVING", "UNCHECKED"})
    void only_an_intact_replica_counts_in_the_settled_ring(ReplicaCondition condition) {
        answer("ab", ring(1, "abc"), null);
        conditions.put("b", condition);
        assertThat(read().isComplete()).isFalse();
    }

    @Test
    void a_wiped_founder_with_a_ring_of_its_own_is_no_source() {
        answer("b", ring(2, "abc"), null);
        answer("a", ring(1, "a"), null);
        assertThat(read().incomplete()).containsExactlyElementsOf(ids("ac"));
    }

    @ParameterizedTest
    @CsvSource({"d,true,true,true", "a,true,true,false", "d,false,true,false", "d,true,false,false"})
    void a_node_must_hand_off_an_incomplete_partition_that_it_holds_but_does_not_own(
            String node, boolean isIncomplete, boolean holds, boolean mustHandOff) {
        IncompletePartitions losses = new InMemoryIncompletePartitions();
        if (isIncomplete) {
            losses.markIncomplete(0);
        }
        assertThat(MemberReport.mustHandOff(new NodeId(node), ring(1, "abc"), losses, partition -> holds))
                .isEqualTo(mustHandOff ? List.of(0) : List.of());
    }

    @ParameterizedTest
    @CsvSource({"abd,''", "ab,d"})
    void a_member_that_must_hand_the_partition_off_is_read_or_named(String proposed, String incomplete) {
        answer("abc", ring(1, "abc"), ring(2, proposed));
        answering.add(new MemberReport(new NodeId("d"), "1", ring(1, "abc"), ring(2, proposed), Set.of(0)));
        assertThat(read().isComplete()).isTrue();
        assertThat(read().incomplete()).containsExactlyElementsOf(ids(incomplete));
    }

    @Test
    void a_member_that_was_removed_by_force_makes_no_complete_backup_alone() {
        answer("a", ring(1, "ab"), null);
        answer("b", ring(2, "b"), null);
        assertThat(read().isComplete()).isFalse();
    }

    @Test
    void a_failed_owner_counts_while_another_one_can_deliver_the_same() {
        answer("ab", ring(1, "abc"), null);
        PartitionRead read = read();
        read.failed(new NodeId("a"));
        assertThat(read.ownersToRead()).isEqualTo(ids("b"));
        assertThat(read.isComplete()).isTrue();
        read.failed(new NodeId("b"));
        assertThat(read.isComplete()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"abc, c, ab", "abc, bc, abc", "abcd, cd, abcd"})
    void only_the_last_attempt_leaves_out_members_that_have_missed_a_purge_and_only_a_minority(
            String owners, String behind, String last) {
        answer(owners, ring(1, owners), null);
        PageFences purged = new PageFences(PurgeFence.of(9), PurgeFence.of(9), PurgeFence.of(20));
        PageFences older = new PageFences(PurgeFence.NONE, PurgeFence.NONE, PurgeFence.of(20));
        Function<NodeId, PageFences> fences = member -> ids(behind).contains(member) ? older : purged;
        PartitionRead second = read().nextAttempt(fences);
        assertThat(second.members()).isEqualTo(ids(owners));
        ids(owners).forEach(owner -> second.answered(owner, 1, ReplicaCondition.INTACT));

        PartitionRead third = second.nextAttempt(fences);
        assertThat(third.members()).isEqualTo(ids(last));
        assertThat(Stream.generate(third::nextOwner).takeWhile(Objects::nonNull))
                .isEqualTo(ids(last));
        assertThat(third.incomplete()).hasSize(owners.length() - last.length());
        assertThat(third.nextAttempt(fences)).isNull();
        assertThat(purged.with(older).fence(true)).isEqualTo(PurgeFence.NONE);
    }

    @Test
    void no_other_owner_stands_in_for_a_snapshot_that_has_failed() {
        answer("ab", ring(1, "abc"), null);
        PartitionRead read = new PartitionRead(BackupSources.ofCluster(answering.getFirst(), answering), 0, true);
        ids("ab").forEach(owner -> read.answered(owner, 1, ReplicaCondition.INTACT));
        assertThat(read.ownersToRead()).isEqualTo(ids("ab"));

        assertThat(read.failed(new NodeId("a"))).isFalse();
        assertThat(read.isComplete()).isFalse();
        assertThat(read.isBetterThan(read())).isFalse();
        assertThat(read().isBetterThan(read)).isTrue();
    }

    @Test
    void a_read_that_lacks_hints_is_not_of_all_members_and_is_tried_again() {
        answer("abc", ring(1, "abc"), null);
        PartitionRead read = read();
        read.hintsFailed(new NodeId("c"));

        assertThat(read.isOfAllMembers()).isFalse();
        assertThat(read.deservesSecondTry()).isTrue();
        assertThat(read().isBetterThan(read)).isTrue();
    }
}
