package dev.gramme.protocol.membership;

import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.membership.SwimWorld.Conditions;
import java.util.function.Supplier;

/** The cost of the membership protocol for one node of a simulated cluster of this size. */
public record GossipCost(int nodes) {
    private static final long OBSERVED_MILLIS = 2_000;
    private static final Conditions FAIR = Conditions.fair(Timings.DEFAULT);

    /** Returns what it sends while nothing changes. */
    public double bytesPerSecond() {
        return DetectionFigures.load(nodes, FAIR, OBSERVED_MILLIS, 5).bytes();
    }

    /** Returns the size of the list of all members, which two nodes send each other when theirs differ. */
    public long memberListBytes() {
        return MessageCodec.encode(SwimWorld.Node.sync(knowingAll().fullGossip(), 0))
                .size();
    }

    /** Makes the state of one node, which shares nothing with that of another one. */
    public Supplier<Object> state() {
        return this::knowingAll;
    }

    private Swim knowingAll() {
        Swim swim = new SwimWorld(1, FAIR, 1).nodes.getFirst().swim;
        for (int number = 1; number < nodes; number++) {
            swim.introduce(SwimWorld.descriptor(number));
        }
        return swim;
    }
}
