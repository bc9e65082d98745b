package dev.gramme.sim.disk;

import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.directory.PowerFailureDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** A fault of the {@link RealEngine}'s disk that lasts for a while. None of them destroys data. */
enum EngineFault {
    /** Files can be neither written nor opened. */
    UNAVAILABLE_FILES,
    READ_ERRORS,
    FULL_DISK,
    /** The log can't begin a segment, while the data files have room. */
    DENIED_SEGMENTS,
    /** One fsync fails. The engine may stop for that. */
    FAILED_FSYNC;

    /** @param isAffected selects data files by their names */
    void begin(PowerFailureDisk disk, Predicate<String> isAffected, Randomness dice) {
        switch (this) {
            case UNAVAILABLE_FILES -> {
                disk.writingTakesTooMuchMemory = isAffected;
                disk.opening = name -> isAffected.test(name) ? new AccessDeniedException(name) : null;
            }
            case READ_ERRORS ->
                disk.reading = (name, place) -> isAffected.test(name) ? new IOException("Input/output error") : null;
            case FULL_DISK -> disk.free.set(dice.pick(List.of(0L, dice.between(1, 8 << 10), dice.between(1, 1 << 20))));
            case DENIED_SEGMENTS -> disk.creating = () -> new IOException("Disk quota exceeded");
            case FAILED_FSYNC -> {
                String suffix = dice.pick(List.of(".log", ".mv", ".mv"));
                String message = dice.pick(List.of("No space left on device", "Input/output error"));
                AtomicBoolean hasFailed = new AtomicBoolean();
                disk.fsyncing =
                        name -> name.endsWith(suffix) && !hasFailed.getAndSet(true) ? new IOException(message) : null;
            }
        }
    }

    void end(PowerFailureDisk disk) {
        switch (this) {
            case UNAVAILABLE_FILES -> {
                disk.writingTakesTooMuchMemory = name -> false;
                disk.opening = name -> null;
            }
            case READ_ERRORS -> disk.reading = (name, place) -> null;
            case FULL_DISK -> disk.free.set(Long.MAX_VALUE);
            case DENIED_SEGMENTS -> disk.creating = () -> null;
            case FAILED_FSYNC -> disk.fsyncing = name -> null;
        }
    }

    /** Whether log entries may have to wait until it ends. */
    boolean blocksLog() {
        return this == FULL_DISK || this == DENIED_SEGMENTS;
    }

    boolean failsReads() {
        return this == UNAVAILABLE_FILES || this == READ_ERRORS;
    }
}
