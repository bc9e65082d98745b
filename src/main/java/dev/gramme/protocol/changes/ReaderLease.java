package dev.gramme.protocol.changes;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lets only one instance of a command act on a stream's events. The instances share a strong key, which has the
 * position and names its holder. The holder keeps rewriting it, and another instance takes over once it has seen no
 * change for a while. Each instance measures only durations, so their clocks need not agree. Not thread-safe.
 */
public final class ReaderLease {
    /** For this long after the beginning of its last write, the holder may begin requests. */
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * How long the key must stay unchanged before another instance takes over. That leaves the holder's last requests
     * eleven seconds to end, and a node works on a batch of writes for at most ten.
     */
    static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * @param holder empty if the lease is free
     * @param version makes each write differ from the one before
     * @param position empty at first
     */
    public record Entry(String holder, long version, String position) {}

    /** The strong key. */
    public interface Register {
        Entry read();

        /**
         * Writes if the key is as this instance last saw it. If it throws or returns false, it may have written anyway.
         */
        boolean write(Entry entry);
    }

    private final String self;
    private final Register register;
    private final LongSupplier nanoClock;
    private Entry known = new Entry("", 0, "");
    private long sinceNanos;
    private boolean isHeld;

    /** @param self differs in each run */
    public ReaderLease(String self, Register register, LongSupplier nanoClock) {
        this.self = self;
        this.register = register;
        this.nanoClock = nanoClock;
    }

    /** Is to be called repeatedly until it returns true. */
    public boolean tryAcquire() {
        Entry found = register.read();
        // The key has changed, so its holder may be alive. The wait for a takeover begins again.
        if (!found.equals(known)) {
            known = found;
            sinceNanos = nanoClock.getAsLong();
        }
        return (found.holder.isEmpty() || ageNanos() >= TAKEOVER_NANOS) && write(self, found.position);
    }

    public String position() {
        return known.position;
    }

    /** Returns whether this instance may act now. It renews the lease first if half of that has run out. */
    public boolean holds() {
        if (isHeld && ageNanos() >= VALID_NANOS / 2) {
            // A renewal may take so long that the lease has run out again when it returns. Repeat it then.
            do {
                save(known.position);
            } while (isHeld && ageNanos() >= VALID_NANOS);
        }
        return isHeld;
    }

    /** Returns false if another instance has taken over. */
    public boolean save(String position) {
        return isHeld && write(self, position);
    }

    /** Lets another instance take over at once, so no request of this one may be in flight. */
    public void release() {
        if (isHeld) {
            write("", known.position);
            isHeld = false;
        }
    }

    private long ageNanos() {
        return nanoClock.getAsLong() - sinceNanos;
    }

    private boolean write(String holder, String position) {
        for (Entry before = known; ; ) {
            Entry next = new Entry(holder, before.version + 1, position);
            long beganNanos = nanoClock.getAsLong();
            if (register.write(next)) {
                known = next;
                // Count from before the write: another instance may have seen it, and begun its wait, at any time
                // since.
                sinceNanos = beganNanos;
                isHeld = true;
                return true;
            }
            // The write was refused, but perhaps only because an earlier write of this instance took effect and its
            // answer was lost. So give the lease up only if the key names another holder, and otherwise try again.
            before = register.read();
            if (!before.holder.equals(self)) {
                isHeld = false;
                return false;
            }
        }
    }
}
