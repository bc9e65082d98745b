package dev.gramme.storage;

import dev.gramme.model.version.ActorLine;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Invariants;
import dev.gramme.protocol.controlplane.ActorReuse;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.DirectoryIdentity.Actors;
import dev.gramme.storage.file.UnavailableFiles;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Mints this node's dots, none of which may be used twice. A node that may have forgotten some of its writes takes a
 * new actor, because its next dot would otherwise seem to supersede them. The node has two actors: one for the keys
 * that it owns, and one for the writes that it takes as a fallback.
 *
 * <p>An fsync for each dot would be too slow, so the file {@code identity} reserves counters in blocks. When half a
 * block is used, the next one is reserved in the background, so that no write waits for it.
 */
final class ActorCounters implements DotSource {
    static final long BLOCK = 1_000_000;

    private final DataDirectory directory;
    private final Executor background;
    private final UnavailableFiles unavailableFiles;
    private final SecureRandom random = new SecureRandom();
    private final AtomicBoolean reserving = new AtomicBoolean();
    private volatile Counter owner;
    private volatile Counter hint;
    /** The owner actor of the last boot, while {@link #owner} is a provisional one. */
    private volatile @Nullable Counter suspended;

    private volatile boolean isClosed;

    private static final class Counter {
        final long actor;
        final AtomicLong last;
        /** The highest counter that may be used. */
        volatile long reserved;
        /**
         * Set when the next hint needs a new actor. It is never reset, so one thread can't cancel another's request;
         * the new actor's {@code Counter} simply starts with it unset.
         */
        volatile boolean needsNewActor;

        Counter(long actor, long last) {
            this.actor = actor;
            this.last = new AtomicLong(last);
            this.reserved = last;
        }

        boolean runsLow() {
            return last.get() > reserved - BLOCK / 2;
        }
    }

    /** @throws IOException if the first blocks can't be reserved */
    ActorCounters(DataDirectory directory, Executor background, UnavailableFiles unavailableFiles) throws IOException {
        this.directory = directory;
        this.background = background;
        this.unavailableFiles = unavailableFiles;
        Actors saved = directory.identity().actors();
        this.owner = new Counter(saved.owner(), saved.ownerReserved());
        this.hint = new Counter(saved.hint(), saved.hintReserved());
        reserve();
    }

    @Override
    public Dot mint() {
        return mint(owner);
    }

    @Override
    public Dot mintForHint() {
        if (hint.needsNewActor) {
            renewHintIfNeeded();
        }
        return mint(hint);
    }

    @Override
    public boolean mayWait() {
        return owner.runsLow() || hint.runsLow();
    }

    /** @throws StoreBrokenException if the block is used up and the next one can't be reserved now */
    private Dot mint(Counter counter) {
        long next = counter.last.incrementAndGet();
        // Checked after the increment: either close() has saved this counter, or this thread sees the flag.
        Invariants.check(!isClosed, "no dot is minted after the last counters were saved for the next boot");
        while (next > counter.reserved) {
            reserveNow();
        }
        if (counter.runsLow() && reserving.compareAndSet(false, true)) {
            background.execute(() -> {
                try {
                    reserveNow();
                } catch (StoreBrokenException reported) {
                    // The next block could not be reserved, but about half of this one is left. The next dot tries
                    // again.
                } finally {
                    reserving.set(false);
                }
            });
        }
        return new Dot(counter.actor, next);
    }

    /**
     * Sets the last boot's actors aside after a clean shutdown, because the disk may be a restored image on which their
     * counters have gone back. Until the other members have ruled that out ({@link #settle}), the node writes as a
     * <em>provisional</em> actor. That actor begins a new {@link ActorLine}, because a forgotten boot may have
     * continued the old ones. The hint actor follows it, so a background delete still knows it once it has ended.
     */
    synchronized void suspend() {
        Counter provisional = replaced(hint, random.nextLong());
        hint = renewed(provisional);
        suspended = owner;
        owner = provisional;
    }

    /** Ends the provisional actor, if there is one. The last boot's actor resumes, or a new one replaces both. */
    synchronized void settle(ActorReuse actorReuse) {
        Counter waiting = suspended;
        if (waiting == null) {
            return;
        }
        OptionalLong skipped = actorReuse.skippedCounters(directory.stoppedMicros());
        if (skipped.isEmpty()) {
            renewActor();
            return;
        }
        // The last boot's actor resumes. A node without other members has nobody to rule out a restored image, so it
        // skips all counters that a forgotten boot could have used. The raised limit need not be saved now: after a
        // crash the node takes new actors anyway, and a clean shutdown saves the counters.
        waiting.reserved += skipped.getAsLong();
        waiting.last.addAndGet(skipped.getAsLong());
        owner = waiting;
        suspended = null;
    }

    @Override
    public boolean isProvisional() {
        return suspended != null;
    }

    /** A provisional actor is never saved, and needs no reservation. */
    private Counter lastingOwner() {
        Counter waiting = suspended;
        return waiting == null ? owner : waiting;
    }

    @Override
    public synchronized void renewActor() {
        Counter waiting = suspended;
        // If the members have not confirmed this disk, a forgotten boot may have continued the old actor's line.
        owner = waiting == null ? renewed(owner) : replaced(waiting, random.nextLong());
        suspended = null;
    }

    /**
     * Defers the new actor until the next hint needs it, so that a million dropped hints cause one new actor, not a
     * million.
     */
    @Override
    public void renewHintActor() {
        hint.needsNewActor = true;
    }

    private synchronized void renewHintIfNeeded() {
        if (hint.needsNewActor) {
            hint = renewed(hint);
        }
    }

    private Counter renewed(Counter old) {
        return replaced(old, ActorLine.next(old.actor, random.nextLong()));
    }

    /**
     * Returns a new actor, which continues in the old one's block of counters. It is not saved now: after a crash the
     * node takes new actors anyway, and a clean shutdown saves it.
     */
    private static Counter replaced(Counter old, long actor) {
        Counter counter = new Counter(actor, old.last.get());
        counter.reserved = old.reserved;
        // A thread that still holds the old counter may use it. As no later start continues with that actor, it needs
        // no reservation any more.
        old.reserved = Long.MAX_VALUE;
        return counter;
    }

    private void reserveNow() {
        try {
            reserve();
            unavailableFiles.used(directory.identityFile());
        } catch (IOException failure) {
            throw unavailableFiles.report(directory.identityFile(), failure);
        }
    }

    /**
     * Saves the new limits before it raises them in memory, so that no counter is used before it is durably reserved.
     */
    private synchronized void reserve() throws IOException {
        Counter o = lastingOwner();
        Counter h = hint;
        long ownerReserved = o.runsLow() ? o.last.get() + BLOCK : o.reserved;
        long hintReserved = h.runsLow() ? h.last.get() + BLOCK : h.reserved;
        directory.saveActors(new Actors(o.actor, ownerReserved, h.actor, hintReserved));
        o.reserved = ownerReserved;
        h.reserved = hintReserved;
    }

    /** Saves the last counters for the next start. No dot may be minted after that. */
    synchronized void close() throws IOException {
        isClosed = true;
        // If the actor is still provisional, the members have not confirmed this disk, so the old one must not resume.
        settle(ActorReuse.RENEW);
        renewHintIfNeeded();
        directory.saveActors(new Actors(owner.actor, owner.last.get(), hint.actor, hint.last.get()));
    }

    @Override
    public long actor() {
        return owner.actor;
    }

    @Override
    public long hintActor() {
        return hint.actor;
    }
}
