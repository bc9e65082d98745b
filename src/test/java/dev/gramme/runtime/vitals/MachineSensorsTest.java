package dev.gramme.runtime.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.runtime.vitals.Sensors.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineSensorsTest {
    @TempDir
    Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    @Test
    void a_service_has_the_limits_of_its_control_group() throws IOException {
        KernelCounters kernel = new KernelCounters(root);
        assertThat(kernel.memory()).isEqualTo(Use.UNKNOWN);
        write("proc/self/cgroup", "0::/gramme\n");
        write("sys/fs/cgroup/gramme/memory.max", "4194304\n");
        write("sys/fs/cgroup/gramme/memory.stat", "anon_thp 0\nanon 2097152\n");
        write("sys/fs/cgroup/gramme/pids.max", "max\n");
        write("sys/fs/cgroup/gramme/pids.current", "40\n");
        assertThat(kernel.memory()).isEqualTo(new Use(2, 4));
        assertThat(kernel.threads()).isEqualTo(Use.UNKNOWN);
        write("sys/fs/cgroup/gramme/pids.max", "42\n");
        assertThat(kernel.threads()).isEqualTo(new Use(40, 42));
    }

    @Test
    void threads_stay_scarce_for_two_minutes_after_a_peak_unless_the_limit_is_raised() {
        try (MachineSensors sensors = new MachineSensors(1, 2, () -> Use.UNKNOWN)) {
            long minute = TimeUnit.MINUTES.toNanos(1);
            sensors.peakOfThreads(new Use(46, 46), 0);
            assertThat(sensors.peakOfThreads(new Use(40, 46), minute)).isEqualTo(new Use(46, 46));
            assertThat(sensors.peakOfThreads(new Use(40, 500), minute)).isEqualTo(new Use(46, 500));
            assertThat(sensors.peakOfThreads(new Use(40, 46), 2 * minute)).isEqualTo(new Use(40, 46));
        }
    }

    @Test
    void a_container_with_version_1_sees_its_group_as_the_root() throws IOException {
        write("proc/self/cgroup", "2:cpu,cpuacct:/docker/abc\n0::/\n");
        write("sys/fs/cgroup/cpu/cpu.stat", "nr_periods 9\nnr_throttled 7\n");
        assertThat(new KernelCounters(root).throttledPeriods()).isEqualTo(7);
    }

    @Test
    void neither_attempts_to_connect_nor_needless_retransmissions_are_losses() throws IOException {
        write("proc/self/net/snmp", "Tcp: OutSegs RetransSegs\nTcp: 1000 60\n");
        write("proc/self/net/netstat", "TcpExt: TCPDSACKRecv TCPSynRetrans\nTcpExt: 20 30\n");
        assertThat(new KernelCounters(root).lostPackets()).isEqualTo(10);
    }

    @Test
    void a_receiver_sees_losses_as_gaps() throws IOException {
        write("proc/self/net/netstat", "TcpExt: TCPOFOQueue\nTcpExt: 59\n");
        assertThat(new KernelCounters(root).lostPackets()).isEqualTo(59);
    }

    private static Vitals.Machine after(long... totals) {
        MachineRates rates = new MachineRates();
        Vitals.Machine last = Vitals.Machine.CALM;
        for (int i = 0; i < totals.length; i++) {
            last = rates.sample(
                    new MachineRates.Totals(30 * totals[i], 0, 0, 1_000L * i, totals[i]), i * 4_000_000_000L);
        }
        return last;
    }

    @Test
    void continual_losses_and_collections_count_more_than_one_burst() {
        assertThat(after(900, 950, 1_000, 1_050, 1_100)).isEqualTo(new Vitals.Machine(0.3, 0, 0.05));
        assertThat(after(900, 900, 1_500, 1_500, 1_500)).isEqualTo(new Vitals.Machine(0.2, 0, 0));
    }

    private static int countsPerHour(Use use, boolean refusesWrites) {
        AtomicInteger counts = new AtomicInteger();
        Inodes inodes = new Inodes(
                () -> {
                    counts.incrementAndGet();
                    return use;
                },
                0);
        for (int second = 5; second <= 3_600; second += 5) {
            inodes.update(refusesWrites, TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(inodes.latest()).isEqualTo(use);
        return counts.get();
    }

    @Test
    void inodes_are_counted_often_only_while_few_are_free_or_writes_fail() {
        Use plenty = new Use(100, 6_500_000);
        assertThat(countsPerHour(plenty, false)).isEqualTo(6);
        assertThat(countsPerHour(Use.UNKNOWN, false)).isBetween(7, 15);
        assertThat(countsPerHour(plenty, true)).isEqualTo(360);
        assertThat(countsPerHour(new Use(100, 400), false)).isEqualTo(360);
    }

    @Test
    void a_node_may_fill_a_container_that_fits_its_heap() {
        assertThat(MachineSensors.unplanned(new Use(480, 512), 256)).isEqualTo(Use.UNKNOWN);
        assertThat(MachineSensors.unplanned(new Use(480, 512), 768)).isEqualTo(new Use(480, 512));
    }
}
