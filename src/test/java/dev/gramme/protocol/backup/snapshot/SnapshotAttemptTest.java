package dev.gramme.protocol.backup.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SnapshotAttemptTest implements SnapshotAttempt.Members {
    private static final List<List<String>> OWNERS = List.of(List.of("a", "b", "c"), List.of("b", "c", "d"));
    private static final SnapshotReply OK = new SnapshotReply(Optional.empty(), 1, 2);
    private static final SnapshotReply OF_NEXT_RING = new SnapshotReply(Optional.empty(), 2, 2);
    private static final SnapshotReply BUSY = SnapshotReply.failed(SnapshotReply.BUSY);

    private final SnapshotAttempt attempt = new SnapshotAttempt(Set.of("a", "b", "c", "d"), OWNERS);
    private BiFunction<String, SnapshotStep, SnapshotReply> replies = (member, step) -> OK;
    private long millis;

    @ParameterizedTest
    @EnumSource(names = {"WATCH", "CUT", "CONFIRM"})
    void a_member_that_fails_one_step_is_neither_read_nor_counted(SnapshotStep failed) {
        replies = (member, step) -> member.equals("a") && step == failed ? BUSY : OK;

        assertThat(attempt.take(this)).isEmpty();
        assertThat(attempt.participants()).containsExactly("b", "c", "d");
        assertThat(attempt.verify(this, OWNERS)).isEmpty();
        assertThat(attempt.verify(this, List.of(List.of("a", "b")))).isPresent();
    }

    @Test
    void every_partition_needs_a_majority() {
        replies = (member, step) -> Set.of("a", "b").contains(member) ? BUSY : OK;
        assertThat(attempt.take(this)).isPresent();
    }

    @Test
    void members_with_different_rings_make_no_snapshot() {
        replies = (member, step) -> member.equals("a") ? OF_NEXT_RING : OK;
        assertThat(attempt.take(this)).isPresent();
    }

    @Test
    void a_single_member_that_gives_up_after_it_was_read_spoils_the_backup() {
        assertThat(attempt.take(this)).isEmpty();
        replies = (member, step) -> member.equals("a") ? BUSY : OK;
        assertThat(attempt.verify(this, OWNERS)).isPresent();
    }

    @Test
    void a_member_succeeds_only_if_all_its_loops_do_under_one_ring() {
        assertThat(SnapshotReply.ofMember(SnapshotStep.CUT, true, List.of(OK, OK)))
                .isEqualTo(OK);
        assertThat(SnapshotReply.ofMember(SnapshotStep.CUT, false, List.of(OK, BUSY)))
                .isEqualTo(BUSY);
        assertThat(SnapshotReply.ofMember(SnapshotStep.CUT, false, List.of(OK, OF_NEXT_RING))
                        .isOk())
                .isFalse();
        assertThat(SnapshotReply.ofMember(SnapshotStep.HOLD, true, List.of(OK))).isEqualTo(BUSY);
    }

    @Override
    public SortedMap<String, SnapshotReply> ask(Set<String> members, SnapshotStep step) {
        SortedMap<String, SnapshotReply> all = new TreeMap<>();
        members.forEach(member -> all.put(member, replies.apply(member, step)));
        return all;
    }

    @Override
    public long nowMillis() {
        return millis;
    }

    @Override
    public void pause(long pauseMillis) {
        millis += pauseMillis;
    }
}
