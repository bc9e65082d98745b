package dev.gramme.sim.disk;

import dev.gramme.model.version.ActorLine;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.controlplane.ActorReuse;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.sim.engine.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * Mints the dots of one node. It has an actor for the versions that the node keeps as an owner, and one for those that
 * it keeps as hints.
 *
 * <p>Like a real node it reserves counters in blocks, on the disk. Only a clean stop records which dots of a block were
 * used.
 */
public final class SimDotSource implements DotSource {
    private static final int BLOCK = 64;

    private static final class Actor {
        final long id;
        long counter;
        long reserved;

        Actor(long id) {
            this.id = id;
        }

        Actor copy() {
            Actor copy = new Actor(id);
            copy.counter = counter;
            copy.reserved = reserved;
            return copy;
        }

        void skip(long counters) {
            counter += counters;
            reserved += counters;
        }

        Dot mint() {
            counter++;
            if (counter > reserved) {
                reserved += BLOCK;
            }
            return new Dot(id, counter);
        }
    }

    private final Randomness random;
    private Actor actor;
    private Actor hintActor;
    private @Nullable Actor suspended;
    private boolean hintActorIsOutdated;
    private long closedMillis;
    private long stoppedMicros;

    public SimDotSource(Randomness random) {
        this.random = random;
        this.actor = new Actor(random.next());
        this.hintActor = new Actor(random.next());
    }

    /**
     * Starts with new actors, as a node does after a crash or with an empty disk. The essay of {@code version} says
     * why.
     */
    public void startAsNewActors() {
        suspended = null;
        actor = new Actor(random.next());
        hintActor = new Actor(random.next());
        hintActorIsOutdated = false;
    }

    /** Starts with the same actors after a crash and skips the rest of their blocks. Only a mutant does this. */
    public void startWithSameActors() {
        actor.counter = actor.reserved;
        hintActor.counter = hintActor.reserved;
    }

    /** Starts with the same actors after a crash and begins their blocks again. Only a mutant does this. */
    public void startWithReusedDots() {
        actor.counter = Math.max(0, actor.reserved - BLOCK);
        hintActor.counter = Math.max(0, hintActor.reserved - BLOCK);
    }

    /** Stops cleanly, at this time of day. */
    public void close(long wallMillis) {
        settle(ActorReuse.RENEW);
        closedMillis = wallMillis;
    }

    /** Starts with a provisional actor, as a node does after a clean stop. */
    public void suspend(long wallMillis) {
        stoppedMicros = 1_000 * (wallMillis - closedMillis);
        suspended = actor;
        actor = new Actor(random.next());
        hintActor = new Actor(ActorLine.next(actor.id, random.next()));
    }

    /** Returns the actors and counters as an image of a cleanly stopped node has them. */
    public SimDotSource copy() {
        SimDotSource copy = new SimDotSource(random);
        copy.actor = actor.copy();
        copy.closedMillis = closedMillis;
        copy.hintActor = hintActor.copy();
        return copy;
    }

    public void settle(ActorReuse actorReuse) {
        if (suspended != null) {
            actorReuse.skippedCounters(stoppedMicros).ifPresentOrElse(this::resume, this::renewActor);
        }
    }

    private void resume(long skippedCounters) {
        actor = suspended == null ? actor : suspended;
        actor.skip(skippedCounters);
        suspended = null;
    }

    @Override
    public boolean isProvisional() {
        return suspended != null;
    }

    @Override
    public Dot mint() {
        return actor.mint();
    }

    @Override
    public Dot mintForHint() {
        if (hintActorIsOutdated && hintActor.counter > 0) {
            hintActor = new Actor(ActorLine.next(hintActor.id, random.next()));
        }
        hintActorIsOutdated = false;
        return hintActor.mint();
    }

    @Override
    public void renewActor() {
        actor = new Actor(suspended == null ? ActorLine.next(actor.id, random.next()) : random.next());
        suspended = null;
    }

    @Override
    public void renewHintActor() {
        hintActorIsOutdated = true;
    }

    @Override
    public long actor() {
        return actor.id;
    }

    @Override
    public long hintActor() {
        return hintActor.id;
    }
}
