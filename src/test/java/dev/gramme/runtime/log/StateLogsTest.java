package dev.gramme.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Liveness.State;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.message.cluster.MemberDescriptor.ServingState;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import dev.gramme.runtime.metrics.DiskSpace;
import dev.gramme.runtime.metrics.DiskSpeed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each change of state is logged once. */
class StateLogsTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final long SECOND = 1_000_000_000;

    private final Logger logger = Logger.getLogger("gramme");
    private final List<String> lines = new ArrayList<>();
    private final Thread test = Thread.currentThread();
    private final ExtHandler handler = new ExtHandler() {
        @Override
        protected void doPublish(ExtLogRecord entry) {
            if (Thread.currentThread() == test) {
                lines.add(entry.getFormattedMessage());
            }
        }
    };
    private final Ring two = Claim.first(4, 2, List.of(new RingMember(N1, "", 100), new RingMember(N2, "", 100)));
    private final ClusterLog cluster = new ClusterLog(N1, Topologies.settled(two));
    private final DiskLog disk = new DiskLog(Path.of("data"));
    private final RebuildLog rebuild = new RebuildLog(0);

    @BeforeEach
    void listen() {
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    private void assertLogged(String... parts) {
        assertThat(lines)
                .zipSatisfy(List.of(parts), (line, part) -> assertThat(line).contains(part));
    }

    private void see(Ring ring, State state, ServingState servingState) {
        MemberState other = new MemberState(
                N2, "", 100, "", "", state, true, true, 0, 4, "", servingState, "", 0, TransitionProgress.NONE, 4, 0);
        cluster.update(Topologies.settled(ring), List.of(other));
    }

    @Test
    void a_member_goes_down_and_comes_back() {
        for (State state : List.of(
                State.DOWN, State.UP, State.UP, State.SUSPECT, State.DOWN, State.SUSPECT, State.DOWN, State.UP)) {
            see(two, state, ServingState.SERVING);
        }
        assertLogged("n2 is up", "n2 is not responding", "n2 is down", "n2 is back");
    }

    @Test
    void a_member_that_restarts_or_has_left_is_not_down() {
        see(two, State.UP, ServingState.SERVING);
        see(two, State.DOWN, ServingState.LEAVING_FOR_RESTART);
        see(Claim.change(two, List.of(new RingMember(N1, "", 100))), State.DOWN, ServingState.SERVING);
        assertLogged("n2 is up", "n2 is restarting", "ring 2 is settled", "n2 has left the ring");
    }

    @Test
    void a_disk_hovers_around_90_percent_and_is_enlarged() {
        IntStream.of(50, 8, 11, 9, 40, 40).forEach(free -> disk.update(new DiskSpace(free, 100)));
        assertLogged("data is 92% full", "no longer nearly full");
    }

    @Test
    void a_disk_is_full_and_has_room_again() {
        List.of(false, true, true, false, false).forEach(disk::updateFull);
        assertLogged("data is full", "room again");
    }

    @Test
    void a_slow_disk_does_not_recover_by_being_idle() {
        IntStream.of(1, 200, 90, 0, 200, 1, 1).forEach(millis -> disk.update(new DiskSpeed(millis, 0)));
        assertLogged("a typical fsync takes 200 ms", "no longer slow");
    }

    @Test
    void a_long_rebuild_shows_its_progress() {
        rebuild.update(left(4), 4, 0, 0);
        rebuild.update(left(3), 3, 1, 5 * SECOND);
        rebuild.update(left(1), 1, 3, 10 * SECOND);
        rebuild.update(left(0), 0, 4, 15 * SECOND);
        rebuild.update(left(0), 0, 4, 20 * SECOND);
        assertLogged("rebuild started", "3 of 4 partitions are complete", "rebuild finished");
    }

    @Test
    void a_rebuild_begins_and_ends_between_two_looks() {
        IntStream.of(0, 2, 2, 2).forEach(rebuilt -> rebuild.update(left(0), 0, rebuilt, 0));
        assertLogged("rebuild started: n1 is new or may have lost data, and checks 2 partitions", "rebuild finished");
    }

    private static RebuildStatus left(int partitions) {
        return new RebuildStatus(N1, 4, partitions, new TreeSet<>(), "");
    }
}
