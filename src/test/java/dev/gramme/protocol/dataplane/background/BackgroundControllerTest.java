package dev.gramme.protocol.dataplane.background;

import static dev.gramme.protocol.dataplane.background.SimulatedForeground.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Background work and clients compete on a simulated machine. */
class BackgroundControllerTest {
    private static final int SLICE = 256 << 10;
    private static final double ROOM = 32 << 20;

    private final BackgroundController controller = new BackgroundController(BackgroundPace.ADAPTIVE);
    private final SimulatedForeground machine = new SimulatedForeground(controller, 11, 3).room(ROOM);
    private final LongConsumer transfer = machine.greedy(controller.of(BackgroundWork.RANGES_GIVEN), SLICE);

    @Test
    void without_clients_work_goes_at_the_highest_rate() {
        machine.clients(200, 0.3).pass(20, transfer);
        assertTrue(rate() < BackgroundController.IDLE_BYTES_PER_SECOND / 2, "it is " + rate());
        machine.clients(0, 0).pass(3, transfer);
        assertEquals(BackgroundController.IDLE_BYTES_PER_SECOND, rate());
    }

    @ParameterizedTest
    @ValueSource(doubles = {20, 200, 5_000})
    @Tag("slow")
    void under_any_load_the_99th_percentile_does_not_double(double clients) {
        machine.clients(clients, 0.3).pass(60);
        long quiet = machine.p99();
        machine.pass(60, transfer);
        long bytes = machine.pass(120, transfer);
        double share = bytes / 120.0 / ROOM;
        assertTrue(machine.p99() < 2 * quiet, "p99 " + machine.p99() + " instead of " + quiet);
        assertTrue(share > 0.02 && share < 0.6, "its share of the machine is " + share);
    }

    @Test
    void work_is_charged_for_the_larger_of_what_it_reads_and_what_it_reports() {
        BackgroundBudget budget = controller.of(BackgroundWork.EXCHANGES);
        int millisecond = (int) (BackgroundController.IDLE_BYTES_PER_SECOND / 1_000);
        controller.chargeRead(BackgroundWork.EXCHANGES, 3 * millisecond, 0);
        budget.used(2 * millisecond, 0);
        assertFalse(budget.isOpen(5 * MILLI / 2));
        assertTrue(budget.isOpen(3 * MILLI));
        budget.used(3 * millisecond, 3 * MILLI);
        assertFalse(budget.isOpen(9 * MILLI / 2));
        assertTrue(budget.isOpen(5 * MILLI));
    }

    @Test
    void without_the_controller_the_same_clients_wait_much_longer() {
        BackgroundController unlimited = new BackgroundController(BackgroundPace.UNLIMITED);
        SimulatedForeground other =
                new SimulatedForeground(unlimited, 11, 3).room(ROOM).clients(200, 0.3);
        other.pass(60);
        long quiet = other.p99();
        BackgroundBudget backgroundBudget = unlimited.of(BackgroundWork.RANGES_GIVEN);
        LongConsumer asMuchAsThereIsRoomFor = now -> {
            assertTrue(backgroundBudget.isOpen(now));
            assertEquals(SLICE, backgroundBudget.sliceBytes(SLICE));
            backgroundBudget.used(SLICE, now);
            other.did(SLICE);
        };
        other.pass(30, asMuchAsThereIsRoomFor);
        assertTrue(other.p99() > 5 * quiet, "p99 " + other.p99() + " instead of " + quiet);
        assertTrue(unlimited
                        .statistics(other.now())
                        .work()
                        .get(BackgroundWork.RANGES_GIVEN)
                        .bytes()
                > 0);
    }

    @Test
    void when_clients_use_the_whole_machine_the_rate_stays_near_its_minimum() {
        machine.clients(200, 0.3).pass(60);
        machine.clients(200, 0.99).pass(20, transfer);
        long bytes = machine.pass(20, transfer);
        double perSecond = bytes / 20.0;
        assertEquals(AdaptiveRate.MIN_BYTES_PER_SECOND, perSecond, 0.2 * perSecond);
    }

    @Test
    void a_light_load_that_does_not_notice_the_work_hardly_delays_it() {
        machine.clients(100, 0).room(1L << 40).pass(60);
        long bytes = machine.pass(15, transfer);

        assertTrue(bytes > 500 << 20, bytes + " bytes");
    }

    @Test
    void work_stays_near_the_lowest_rate_for_its_first_two_seconds() {
        machine.clients(100, 0).room(1L << 40).pass(60);

        long bytes = machine.pass(2, transfer);

        assertTrue(bytes < 3 * AdaptiveRate.MIN_BYTES_PER_SECOND, bytes + " bytes");
    }

    @Test
    void the_rate_recovers_from_a_hiccup_within_seconds() {
        machine.clients(100, 0).room(1L << 40).pass(60);
        machine.pass(15, transfer);
        machine.pass(2, transfer, now -> controller.observe(LatencySignal.GETS, 400 * MILLI, now));
        assertTrue(rate() < 4 << 20, "it is " + rate());
        machine.pass(10, transfer);
        assertTrue(rate() > 100 << 20, "it is " + rate());
    }

    @Test
    void work_does_not_wait_for_the_turn_of_others_while_there_is_enough_for_all() {
        BackgroundBudget first = controller.of(BackgroundWork.EXCHANGES);
        BackgroundBudget second = controller.of(BackgroundWork.CHECKPOINTS);
        assertTrue(first.isOpen(0));
        first.used(SLICE, 0);
        assertFalse(second.isOpen(0));
        assertFalse(first.isOpen(MILLI));
        assertTrue(first.isOpen(20 * MILLI));
    }

    @Test
    void the_rate_allowed_with_clients_does_not_rise_while_there_are_none() {
        machine.clients(200, 0.3).pass(60);
        machine.clients(0, 0).pass(180, transfer);
        machine.clients(200, 0.3).pass(0.1, transfer);
        assertTrue(rate() < 4 * AdaptiveRate.MIN_BYTES_PER_SECOND, "it is " + rate());
    }

    @Test
    void new_work_does_not_begin_at_the_rate_that_earlier_work_has_reached() {
        machine.clients(100, 0).room(1L << 40).pass(10);
        machine.pass(15, transfer);
        assertTrue(rate() > 100 << 20, "it is " + rate());
        machine.pass(5);
        assertEquals(AdaptiveRate.MIN_BYTES_PER_SECOND, rate());
    }

    @Test
    void a_joining_node_with_a_fast_disk_tightens_its_limit_within_a_second() {
        machine.clients(0, 0).pass(1, transfer, now -> controller.observe(LatencySignal.PUTS, 2 * MILLI, now));
        assertEquals(
                LatencySignal.PUTS.minLimit,
                controller.signal(LatencySignal.PUTS).limit());
    }

    @Test
    void the_rate_falls_within_seconds() {
        machine.clients(200, 0.1).pass(60);
        machine.pass(60, transfer);
        double before = rate();
        machine.clients(200, 0.9).pass(3, transfer);
        assertTrue(rate() < before / 2, "from " + before + " to " + rate());
    }

    @Test
    void usual_latency_is_learnt_and_a_slow_start_is_forgotten() {
        assertEquals(
                LatencySignal.GETS.initialLimit,
                controller.signal(LatencySignal.GETS).limit());
        machine.clients(500, 0).pass(1, now -> controller.observe(LatencySignal.GETS, 400 * MILLI, now));
        assertEquals(500 * MILLI, controller.signal(LatencySignal.GETS).limit());
        machine.pass(60);
        long p99 = machine.p99();
        long limit = controller.signal(LatencySignal.GETS).limit();
        assertEquals(2 * p99, limit, 0.3 * 2 * p99);
    }

    @Test
    void a_joining_node_with_a_slow_disk_does_not_stay_at_the_minimum_rate() {
        BackgroundController joiningNode = new BackgroundController(BackgroundPace.ADAPTIVE);
        SimulatedForeground slow =
                new SimulatedForeground(joiningNode, 3, 50).room(ROOM).clients(50, 0.1);
        LongConsumer taken = slow.greedy(joiningNode.of(BackgroundWork.RANGES_TAKEN), SLICE);
        slow.pass(5, taken);
        double first = joiningNode.bytesPerSecond(slow.now());
        assertEquals(AdaptiveRate.MIN_BYTES_PER_SECOND, first, 0.2 * first);
        slow.pass(120, taken);
        double later = joiningNode.bytesPerSecond(slow.now());
        assertTrue(later > 3 * AdaptiveRate.MIN_BYTES_PER_SECOND, "it is " + later);
    }

    @Test
    void a_passing_load_does_not_change_what_is_usual() {
        machine.clients(200, 0.3).pass(60);
        long limit = controller.signal(LatencySignal.GETS).limit();
        machine.clients(200, 0.99).pass(60, transfer);
        machine.clients(200, 0.3).pass(60, transfer);
        assertEquals(limit, controller.signal(LatencySignal.GETS).limit(), 0.1 * limit);
    }

    @Test
    void latency_that_is_usual_without_background_work_does_not_lower_the_rate() {
        BackgroundController adaptive = new BackgroundController(BackgroundPace.ADAPTIVE);
        SimulatedForeground slow =
                new SimulatedForeground(adaptive, 3, 60).room(ROOM).clients(200, 0.1);
        slow.pass(60);
        slow.pass(60, slow.greedy(adaptive.of(BackgroundWork.HINTS), SLICE));
        double rate = adaptive.bytesPerSecond(slow.now());
        assertTrue(rate > 3 * AdaptiveRate.MIN_BYTES_PER_SECOND, "it is " + rate);
    }

    @Test
    void slow_writes_do_not_hide_reads_that_became_slow() {
        LongConsumer writes = now -> controller.observe(LatencySignal.PUTS, 80 * MILLI, now);
        machine.clients(200, 0.1).pass(60, writes);
        assertEquals(160 * MILLI, controller.signal(LatencySignal.PUTS).limit(), 40 * MILLI);
        machine.pass(20, transfer, writes);
        double before = rate();
        machine.pass(3, transfer, writes, now -> controller.observe(LatencySignal.GETS, 100 * MILLI, now));
        assertTrue(rate() < before / 4, "from " + before + " to " + rate());
    }

    @Test
    void every_loop_has_its_turn() {
        LongConsumer[] users = new LongConsumer[4];
        users[0] = transfer;
        users[1] = machine.greedy(controller.of(BackgroundWork.EXCHANGES), SLICE);
        users[2] = machine.greedy(controller.of(BackgroundWork.EXCHANGES), SLICE);
        users[3] = machine.greedy(controller.of(BackgroundWork.SCRUB), SLICE);
        machine.clients(200, 0.3).pass(60);
        machine.pass(60, users);
        double all = bytes(BackgroundWork.RANGES_GIVEN) + bytes(BackgroundWork.EXCHANGES) + bytes(BackgroundWork.SCRUB);
        assertEquals(0.25, bytes(BackgroundWork.RANGES_GIVEN) / all, 0.03);
        assertEquals(0.5, bytes(BackgroundWork.EXCHANGES) / all, 0.03);
        assertEquals(0.25, bytes(BackgroundWork.SCRUB) / all, 0.03);
    }

    @Test
    void work_that_starts_late_gets_its_share_from_then_on() {
        machine.clients(200, 0.3).pass(60);
        machine.pass(60, transfer);
        long before = bytes(BackgroundWork.RANGES_GIVEN);
        machine.pass(20, transfer, machine.greedy(controller.of(BackgroundWork.BACKUP), SLICE));
        double backup = bytes(BackgroundWork.BACKUP);
        double meanwhile = bytes(BackgroundWork.RANGES_GIVEN) - before;
        assertEquals(1, backup / meanwhile, 0.2);
    }

    @Test
    void work_that_stops_asking_does_not_delay_others() {
        machine.clients(200, 0.3).pass(60);
        BackgroundBudget gone = controller.of(BackgroundWork.SCRUB);
        machine.pass(1, transfer);
        assertFalse(gone.isOpen(machine.now()));
        assertTrue(machine.pass(1, transfer) > AdaptiveRate.MIN_BYTES_PER_SECOND / 2);
    }

    @Test
    void one_huge_slice_delays_others_for_at_most_two_seconds() {
        machine.clients(200, 0.3).pass(60);
        BackgroundBudget huge = controller.of(BackgroundWork.RANGES_TAKEN);
        assertTrue(huge.isOpen(machine.now()));
        huge.used(1L << 30, machine.now());
        assertEquals(0, machine.pass(1.9, transfer));
        assertTrue(machine.pass(0.2, transfer) > 0);
    }

    @Test
    void large_states_of_many_loops_keep_to_the_rate_together() {
        machine.clients(200, 0.99).pass(60);
        LongConsumer[] loops = new LongConsumer[8];
        for (int i = 0; i < loops.length; i++) {
            BackgroundBudget loop = controller.of(BackgroundWork.RANGES_GIVEN);
            loops[i] = now -> {
                if (loop.isOpen(now)) {
                    loop.used(SLICE, now);
                    machine.did(SLICE);
                }
            };
        }
        machine.pass(20, loops);
        assertTrue(machine.pass(20, loops) / 20.0 < 1.5 * AdaptiveRate.MIN_BYTES_PER_SECOND);
    }

    @Test
    void work_on_a_file_that_can_not_stop_delays_only_itself() {
        machine.clients(200, 0.3).pass(60);
        BackgroundBudget scrub = controller.of(BackgroundWork.SCRUB);
        assertTrue(scrub.isOpen(machine.now()));
        scrub.used(1L << 30, machine.now());
        assertTrue(machine.pass(1.9, transfer) > AdaptiveRate.MIN_BYTES_PER_SECOND);
        assertFalse(scrub.isOpen(machine.now()));
        machine.pass(0.2);
        assertTrue(scrub.isOpen(machine.now()));
    }

    @Test
    void a_transfer_continues_while_files_are_written_without_waiting() {
        machine.clients(200, 0.99).pass(60);
        BackgroundBudget files = controller.of(BackgroundWork.CHECKPOINTS);
        LongConsumer checkpoint = now -> {
            if (now % (100 * MILLI) == 0) {
                files.used(192 << 10, now);
            }
        };
        double alone = machine.pass(20, transfer);
        double shared = machine.pass(20, transfer, checkpoint);
        assertTrue(shared > 0.5 * alone, shared + " bytes instead of " + alone);
    }

    @Test
    void slices_are_small_at_a_low_rate() {
        BackgroundBudget backgroundBudget = controller.of(BackgroundWork.RANGES_GIVEN);
        machine.clients(200, 0.3).pass(60);
        machine.clients(200, 0.99).pass(20, transfer);
        backgroundBudget.isOpen(machine.now());
        assertEquals((int) rate() / BackgroundController.SLICES_A_SECOND, backgroundBudget.sliceBytes(SLICE));
        assertEquals(1_000, backgroundBudget.sliceBytes(1_000));
    }

    @Test
    void a_few_bytes_now_and_then_count_as_quiet() {
        machine.clients(200, 0.3);
        BackgroundBudget backgroundBudget = controller.of(BackgroundWork.EXCHANGES);
        machine.pass(60, now -> backgroundBudget.used(31, now));
        assertTrue(controller.signal(LatencySignal.GETS).isKnown());
        assertEquals(0, controller.statistics(machine.now()).lowered());
    }

    private double rate() {
        return controller.bytesPerSecond(machine.now());
    }

    private long bytes(BackgroundWork work) {
        return controller.statistics(machine.now()).work().get(work).bytes();
    }

    @Test
    void the_rate_leaves_its_floor_if_clients_have_become_slower_for_a_reason_of_their_own() {
        machine.clients(300, 0).room(1L << 40).pass(60);
        machine.pass(1, transfer);
        machine.clients(300, 0.9).pass(8, transfer);
        assertTrue(rate() < 2 * AdaptiveRate.MIN_BYTES_PER_SECOND, "it is " + rate());
        machine.pass(30, transfer);
        assertTrue(rate() > 8 * AdaptiveRate.MIN_BYTES_PER_SECOND, "it is " + rate());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1L << 40})
    void a_recovery_gets_its_minimum_of_payload_at_any_latency_and_takes_nothing_from_other_work(long largestMember) {
        controller.setLargestMember(largestMember);
        BackgroundBudget budget = controller.of(BackgroundWork.RANGES_TAKEN).forRecovery();
        LongConsumer recovery = now -> {
            controller.observe(LatencySignal.GETS, 600 * MILLI, now);
            if (budget.isOpen(now)) {
                int payload = budget.sliceBytes(SLICE);
                controller.chargeRead(BackgroundWork.RANGES_TAKEN, payload, now);
                budget.used(payload, 9L * payload, now);
            }
        };

        long ofOthers = machine.pass(30, recovery, transfer);

        double minimum = Math.max(2 << 20, largestMember / (8 * 3_600.0));
        assertEquals(minimum, bytes(BackgroundWork.RANGES_TAKEN) / 10.0 / 30, 0.1 * minimum);
        assertTrue(ofOthers > 0.9 * 30 * AdaptiveRate.MIN_BYTES_PER_SECOND, ofOthers + " bytes");
    }
}
