package dev.gramme.protocol.dataplane.background;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.dataplane.DataPlane;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;

/**
 * Clients of a machine that they share with background work: an M/M/1 queue, whose answers take longer the less
 * capacity is left. It has a clock of its own, and all randomness comes from one seed.
 */
final class SimulatedForeground {
    static final long MILLI = 1_000_000;
    static final long TICK = DataPlane.TICK_MILLIS * MILLI;

    private final BackgroundController controller;

    private final Random dice;
    private final double idleMillis;
    /** The capacity of the machine for background work alone. */
    private double roomBytesPerSecond;

    private double requestsPerSecond;
    /** The share of the machine that clients use. */
    private double load;

    private double recentBytes;
    private long tookBytes;
    private long now = -7_000 * MILLI;
    private double due;
    private final List<Long> waits = new ArrayList<>();

    SimulatedForeground(BackgroundController controller, long seed, double idleMillis) {
        this.controller = controller;
        this.dice = new Random(seed);
        this.idleMillis = idleMillis;
    }

    SimulatedForeground clients(double perSecond, double share) {
        requestsPerSecond = perSecond;
        load = share;
        return this;
    }

    SimulatedForeground room(double bytesPerSecond) {
        roomBytesPerSecond = bytesPerSecond;
        return this;
    }

    long now() {
        return now;
    }

    /**
     * Work that takes slices for as long as the controller admits it.
     *
     * @param mostBytes of one slice
     */
    LongConsumer greedy(BackgroundBudget backgroundBudget, int mostBytes) {
        return nowNanos -> {
            while (backgroundBudget.isOpen(nowNanos)) {
                int slice = backgroundBudget.sliceBytes(mostBytes);
                backgroundBudget.used(slice, nowNanos);
                did(slice);
            }
        };
    }

    void did(long bytes) {
        recentBytes += bytes;
        tookBytes += bytes;
    }

    /** Lets time pass in which {@code users} work. Returns the bytes that they took. */
    long pass(double seconds, LongConsumer... users) {
        waits.clear();
        long before = tookBytes;
        List<LongConsumer> order = new ArrayList<>(List.of(users));
        for (long end = now + (long) (seconds * 1_000 * MILLI); now < end; ) {
            now += TICK;
            // Background work loads the machine for a tenth of a second.
            recentBytes -= recentBytes * TICK / (100.0 * MILLI);
            double busy = load + recentBytes * 10 / roomBytesPerSecond;
            controller.observe(LatencySignal.LATE_TICKS, 0, now);
            for (due += requestsPerSecond * TICK / (1_000.0 * MILLI); due >= 1; due--) {
                double mean = idleMillis / Math.max(0.02, 1 - Math.min(busy, 1));
                long wait = (long) (-mean * StrictMath.log(1 - dice.nextDouble()) * MILLI);
                waits.add(wait);
                controller.observe(LatencySignal.GETS, wait, now);
            }
            Collections.shuffle(order, dice);
            order.forEach(user -> user.accept(now));
        }
        return tookBytes - before;
    }

    /** The 99th percentile of the last call of {@link #pass}. */
    long p99() {
        List<Long> sorted = waits.stream().sorted().toList();
        return sorted.get(sorted.size() * 99 / 100);
    }
}
