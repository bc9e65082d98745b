package dev.gramme.testing.generators;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/**
 * A random history of one key on several replicas, recorded twice: in {@link VersionSet}s and by an oracle. For each
 * replica and client the oracle keeps the set of all writes in its past, and for each write the past of its writer. The
 * right siblings are the writes in a replica's past that no other write there has in its own.
 *
 * <p>Clients write without a context, with that of an earlier read or write, or with two joined. Replicas merge whole
 * states. Now and then a replica loses its state and continues with a new actor, or, to break the rule, with the same
 * one.
 */
public final class CausalHistory {
    public enum AfterForgetting {
        RENEW_ACTOR,
        /** Breaks the rule: the next dot implies that the replica still knows the lost ones. */
        KEEP_ACTOR
    }

    private record Read(CausalContext context, BitSet past) {}

    private record Event(Dot dot, BitSet seen) {}

    private final Random random;
    private final AfterForgetting afterForgetting;
    private final VersionSet[] states;
    private final BitSet[] pasts;
    private final long[] actors;
    private final List<Event> events = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<VersionSet> allStates = new ArrayList<>();
    private long counter;

    public CausalHistory(long seed, int replicas, AfterForgetting afterForgetting) {
        this.random = new Random(seed);
        this.afterForgetting = afterForgetting;
        this.states = new VersionSet[replicas];
        this.pasts = new BitSet[replicas];
        this.actors = random.longs(replicas).toArray();
        for (int r = 0; r < replicas; r++) {
            states[r] = VersionSet.EMPTY;
            pasts[r] = new BitSet();
        }
        reads.add(new Read(CausalContext.EMPTY, new BitSet()));
    }

    /** Takes one random step at one replica, and returns that replica's index. */
    public int step() {
        int replica = random.nextInt(states.length);
        int choice = random.nextInt(20);
        if (choice < 8) {
            put(replica);
        } else if (choice < 14) {
            merge(replica, random.nextInt(states.length));
        } else if (choice < 19) {
            reads.add(new Read(states[replica].context(), copy(pasts[replica])));
        } else {
            forget(replica);
        }
        allStates.add(states[replica]);
        return replica;
    }

    /** Merges the states of all replicas into each other. */
    public void heal() {
        for (int round = 0; round < 2; round++) {
            for (int r = 0; r < states.length; r++) {
                for (int other = 0; other < states.length; other++) {
                    merge(r, other);
                }
            }
        }
    }

    public int replicas() {
        return states.length;
    }

    public VersionSet state(int replica) {
        return states[replica];
    }

    /** Returns every state that a replica has had, in order. */
    public List<VersionSet> allStates() {
        return allStates;
    }

    /** Returns the dots of the siblings that the oracle expects. */
    public TreeSet<Dot> expectedSiblings(int replica) {
        TreeSet<Dot> maximal = new TreeSet<>();
        pasts[replica].stream()
                .filter(e -> pasts[replica].stream()
                        .noneMatch(f -> events.get(f).seen().get(e)))
                .forEach(e -> maximal.add(events.get(e).dot()));
        return maximal;
    }

    public TreeSet<Dot> actualSiblings(int replica) {
        TreeSet<Dot> dots = new TreeSet<>();
        states[replica].siblings().forEach(v -> dots.add(v.dot()));
        return dots;
    }

    /** Returns whether the replica's context covers exactly the writes in its past. */
    public boolean hasExactContext(int replica) {
        for (int e = 0; e < events.size(); e++) {
            if (states[replica].context().covers(events.get(e).dot()) != pasts[replica].get(e)) {
                return false;
            }
        }
        return true;
    }

    private void put(int replica) {
        Read seen = reads.get(random.nextInt(reads.size()));
        if (random.nextInt(3) == 0) {
            Read other = reads.get(random.nextInt(reads.size()));
            seen = new Read(seen.context().join(other.context()), union(seen.past(), other.past()));
        } else if (random.nextInt(3) == 0) {
            seen = new Read(states[replica].context(), copy(pasts[replica]));
        }
        if (afterForgetting == AfterForgetting.RENEW_ACTOR
                && seen.context().counterOf(actors[replica])
                        > states[replica].context().counterOf(actors[replica])) {
            actors[replica] = random.nextLong();
        }
        Dot dot = new Dot(actors[replica], ++counter);
        Content content =
                random.nextInt(5) == 0 ? Content.delete() : Content.value(Bytes.utf8("value " + counter), "text/plain");
        Version version = new Version(dot, counter, content).withContiguity(seen.context(), states[replica].context());
        states[replica] = states[replica].put(seen.context(), version);
        CausalContext answer = version.writerContext(seen.context(), states[replica]);
        pasts[replica] = union(pasts[replica], seen.past());
        pasts[replica].set(events.size());
        BitSet answerPast = copy(seen.past());
        if (answer.covers(dot)) {
            answerPast.set(events.size());
        }
        events.add(new Event(dot, seen.past()));
        reads.add(new Read(answer, answerPast));
    }

    private void merge(int into, int from) {
        states[into] = states[into].merge(states[from]);
        pasts[into] = union(pasts[into], pasts[from]);
    }

    private void forget(int replica) {
        states[replica] = VersionSet.EMPTY;
        pasts[replica] = new BitSet();
        if (afterForgetting == AfterForgetting.RENEW_ACTOR) {
            actors[replica] = random.nextLong();
        }
    }

    private static BitSet copy(BitSet set) {
        return (BitSet) set.clone();
    }

    private static BitSet union(BitSet a, BitSet b) {
        BitSet union = copy(a);
        union.or(b);
        return union;
    }
}
