package dev.gramme.testing.generators;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import java.util.Collection;
import java.util.Random;
import java.util.TreeMap;

/** Generates the members of a cluster and random changes: joins, departures, replacements and new weights. */
public final class RandomCluster {
    private final Random random;
    private final int zones;
    private final boolean weighted;
    private final TreeMap<NodeId, RingMember> members = new TreeMap<>();
    private int nextId;

    /**
     * @param zones number of zones; each node gets a random one
     * @param weighted whether weights are random from 50 to 400; otherwise all have the default
     */
    public RandomCluster(long seed, int nodes, int zones, boolean weighted) {
        this.random = new Random(seed);
        this.zones = zones;
        this.weighted = weighted;
        for (int i = 0; i < nodes; i++) {
            join();
        }
    }

    public Collection<RingMember> members() {
        return members.values();
    }

    /** Makes one random change and returns a description of it. */
    public String change() {
        int choice = members.size() == 1 ? 0 : random.nextInt(weighted ? 4 : 3);
        switch (choice) {
            case 0 -> {
                return join();
            }
            case 1 -> {
                return "leave " + leave().id();
            }
            case 2 -> {
                RingMember gone = leave();
                return "replace " + gone.id() + ": " + join(gone.zone(), gone.weight());
            }
            default -> {
                RingMember member = pickMember();
                members.put(member.id(), new RingMember(member.id(), member.zone(), weight()));
                return "change the weight of " + member.id();
            }
        }
    }

    private String join() {
        return join("zone-" + random.nextInt(zones), weighted ? weight() : RingMember.DEFAULT_WEIGHT);
    }

    private String join(String zone, int weight) {
        NodeId id = new NodeId("node-" + nextId++);
        members.put(id, new RingMember(id, zone, weight));
        return "join " + id + " in " + zone + " of weight " + weight;
    }

    private RingMember leave() {
        RingMember member = pickMember();
        members.remove(member.id());
        return member;
    }

    private RingMember pickMember() {
        return members.values().stream()
                .skip(random.nextInt(members.size()))
                .findFirst()
                .orElseThrow();
    }

    private int weight() {
        return 50 + random.nextInt(351);
    }
}
