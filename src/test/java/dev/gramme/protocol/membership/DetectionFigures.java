package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.membership.SwimWorld.Conditions;
import dev.gramme.protocol.membership.SwimWorld.Node;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures how fast crashes are detected, how often healthy members are suspected, and what that costs, in a simulated
 * cluster. {@link #main} prints the figures for docs/reference/performance.md. All times are in protocol periods.
 *
 * <p>SWIM's paper (Das et al. 2002) expects 1.58 periods for the first suspicion at any size, without the time that a
 * ping takes (1.6 periods here), and about two messages per period, as measured. Each row of the false alarms watches
 * 45 to 250 node-minutes, so a zero means fewer than one in one to four node-hours. With 1,000 nodes that is 5 seconds,
 * in which members do not yet know that they are slow.
 */
final class DetectionFigures {
    private static final long WARM_UP_MILLIS = 3_000;
    private static final long CRASHES_APART_MILLIS = 250;
    private static final long TIMEOUT_MILLIS = 40_000;

    /**
     * Results for crashes.
     *
     * @param suspected until the first member suspects the crashed one
     * @param down until the first member takes it for down
     * @param everywhere until every member takes it for down
     */
    record Detection(List<Double> suspected, List<Double> down, List<Double> everywhere) {
        static double median(List<Double> values) {
            return quantile(values, 0.5);
        }

        static double quantile(List<Double> values, double share) {
            List<Double> sorted = values.stream().sorted().toList();
            return sorted.get((int) Math.min(sorted.size() - 1, Math.floor(share * sorted.size())));
        }
    }

    /**
     * Results while no member crashes.
     *
     * @param suspicions of members that are not slow
     * @param downs members that are not slow and were taken for down, counted once for each incarnation
     * @param nodeMinutes the observed time, summed over all nodes
     */
    record FalseAlarms(int suspicions, int downs, double nodeMinutes) {
        double downsPerNodeHour() {
            return 60 * downs / nodeMinutes;
        }

        double suspicionsPerNodeHour() {
            return 60 * suspicions / nodeMinutes;
        }
    }

    /** The traffic of one node in a second. */
    record Load(double messages, double bytes) {}

    private static final class Victim {
        final NodeId id;
        long crashed;
        long suspected = -1;
        long down = -1;
        long everywhere = -1;
        final Set<NodeId> informed = new HashSet<>();

        Victim(NodeId id) {
            this.id = id;
        }
    }

    private DetectionFigures() {}

    static Detection crashes(int size, Conditions conditions, int runs, int victimsPerRun, long seed) {
        double period = conditions.timings().periodMillis() * (double) SwimWorld.MILLI;
        Detection found = new Detection(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (int run = 0; run < runs; run++) {
            for (Victim victim : crash(size, conditions, victimsPerRun, seed + run)) {
                found.suspected().add((victim.suspected - victim.crashed) / period);
                found.down().add((victim.down - victim.crashed) / period);
                found.everywhere().add((victim.everywhere - victim.crashed) / period);
            }
        }
        return found;
    }

    private static List<Victim> crash(int size, Conditions conditions, int count, long seed) {
        SwimWorld world = new SwimWorld(size, conditions, seed);
        List<Victim> victims = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Node node = world.nodes.get(size - 1 - i);
            Victim victim = new Victim(node.id);
            victims.add(victim);
            world.at((WARM_UP_MILLIS + i * CRASHES_APART_MILLIS) * SwimWorld.MILLI, () -> {
                node.dead = true;
                victim.crashed = world.now;
            });
        }
        world.observer = node -> victims.forEach(victim -> look(world, node, victim, size - count));
        long end = WARM_UP_MILLIS;
        while (end < TIMEOUT_MILLIS && victims.stream().anyMatch(v -> v.everywhere < 0)) {
            end += 250;
            world.run(end);
        }
        return victims;
    }

    private static void look(SwimWorld world, Node node, Victim victim, int survivors) {
        if (victim.crashed == 0 || victim.everywhere >= 0) {
            return;
        }
        MemberStatus memberStatus = node.swim.status(victim.id);
        if (memberStatus != MemberStatus.ALIVE && victim.suspected < 0) {
            victim.suspected = world.now;
        }
        if (memberStatus == MemberStatus.DOWN) {
            victim.down = victim.down < 0 ? world.now : victim.down;
            victim.informed.add(node.id);
            if (victim.informed.size() >= survivors) {
                victim.everywhere = world.now;
            }
        }
    }

    static FalseAlarms falseAlarms(int size, Conditions conditions, long millis, long seed) {
        SwimWorld world = new SwimWorld(size, conditions, seed);
        Set<String> suspicions = new HashSet<>();
        Set<String> downs = new HashSet<>();
        SortedMap<Integer, Long> changesSeen = new TreeMap<>();
        world.observer = node -> {
            Long seen = changesSeen.put(node.number, node.swim.changes());
            if (seen == null || seen != node.swim.changes()) {
                note(node, conditions.slow(), suspicions, downs);
            }
        };
        world.run(WARM_UP_MILLIS + millis);
        return new FalseAlarms(suspicions.size(), downs.size(), (size - conditions.slow()) * millis / 60_000.0);
    }

    private static void note(Node node, int slow, Set<String> suspicions, Set<String> downs) {
        for (NodeId id : node.swim.descriptors().keySet()) {
            if (node.swim.status(id) == MemberStatus.ALIVE) {
                continue;
            }
            String accused = id + " "
                    + node.swim.members().membershipTable().accusation(id).incarnation();
            boolean healthy = Integer.parseInt(id.name().substring(1)) >= slow;
            if (healthy) {
                suspicions.add(accused);
                if (node.swim.status(id) == MemberStatus.DOWN) {
                    downs.add(accused);
                }
            }
        }
    }

    static Load load(int size, Conditions conditions, long millis, long seed) {
        SwimWorld world = new SwimWorld(size, conditions, seed);
        world.run(WARM_UP_MILLIS);
        long sent = world.nodes.stream().mapToLong(n -> n.sent).sum();
        long bytes = world.nodes.stream().mapToLong(n -> n.bytes).sum();
        world.run(WARM_UP_MILLIS + millis);
        double seconds = millis / 1_000.0 * size;
        return new Load(
                (world.nodes.stream().mapToLong(n -> n.sent).sum() - sent) / seconds,
                (world.nodes.stream().mapToLong(n -> n.bytes).sum() - bytes) / seconds);
    }

    /** Prints the tables as Markdown: all of them, or those named in the arguments (crashes, loss, slow, load). */
    public static void main(String[] args) {
        List<String> wanted = args.length == 0 ? List.of("crashes", "slow", "load", "loss") : List.of(args);
        Conditions fair = Conditions.fair(Timings.DEFAULT);
        Conditions plain = Conditions.fair(PlainSwim.of(Timings.DEFAULT));
        for (String table : wanted) {
            switch (table) {
                case "crashes" -> crashes(fair);
                case "loss" -> loss(fair, plain);
                case "slow" -> slow(fair, plain);
                case "load" -> load(fair);
                default -> throw new IllegalArgumentException("no table '" + table + "'");
            }
        }
    }

    private static void crashes(Conditions fair) {
        say("| nodes | first suspicion: median, 99% | first down | down everywhere | told of closed connections:"
                + " suspicion, down |");
        say("|---|---|---|---|---|");
        detection(10, fair, 40, 1);
        detection(100, fair, 6, 8);
        detection(1_000, fair, 1, 24);
    }

    private static void loss(Conditions fair, Conditions plain) {
        say("| nodes | loss | Lifeguard: suspicions, false downs per node and hour | plain SWIM |");
        say("|---|---|---|---|");
        for (double loss : new double[] {0.01, 0.1}) {
            losses(10, loss, fair, plain, 600_000);
            losses(100, loss, fair, plain, 120_000);
            losses(1_000, loss, fair, plain, 5_000);
        }
    }

    private static void slow(Conditions fair, Conditions plain) {
        say("| nodes | slow | Lifeguard: suspicions, false downs per node and hour of healthy members | plain SWIM |");
        say("|---|---|---|---|");
        slow(10, 1, fair, plain, 300_000);
        slow(100, 10, fair, plain, 60_000);
        slow(1_000, 100, fair, plain, 5_000);
    }

    private static void load(Conditions fair) {
        say("| nodes | messages per node and second | bytes |");
        say("|---|---|---|");
        for (int size : new int[] {10, 100, 1_000}) {
            Load load = load(size, fair, 10_000, 5);
            say(String.format(Locale.ROOT, "| %d | %.2f | %.0f |", size, load.messages(), load.bytes()));
        }
    }

    private static void detection(int size, Conditions conditions, int runs, int victims) {
        Detection silent = crashes(size, conditions, runs, victims, 1);
        Detection informed = crashes(size, conditions.withNotice(), runs, victims, 2);
        say(String.format(
                Locale.ROOT,
                "| %d | %.1f, %.1f | %.1f, %.1f | %.1f, %.1f | %.1f, %.1f |",
                size,
                Detection.median(silent.suspected()),
                Detection.quantile(silent.suspected(), 0.99),
                Detection.median(silent.down()),
                Detection.quantile(silent.down(), 0.99),
                Detection.median(silent.everywhere()),
                Detection.quantile(silent.everywhere(), 0.99),
                Detection.median(informed.suspected()),
                Detection.median(informed.down())));
    }

    private static void losses(int size, double loss, Conditions fair, Conditions plain, long millis) {
        alarms(size, loss * 100 + "%", fair.withLoss(loss), plain.withLoss(loss), millis);
    }

    private static void slow(int size, int slow, Conditions fair, Conditions plain, long millis) {
        alarms(
                size,
                slow + ", stuck for 4 s of each 5",
                fair.withSlow(slow, 4_000, 1_000),
                plain.withSlow(slow, 4_000, 1_000),
                millis);
    }

    private static void alarms(int size, String what, Conditions ours, Conditions plain, long millis) {
        FalseAlarms with = falseAlarms(size, ours, millis, 3);
        FalseAlarms without = falseAlarms(size, plain, millis, 3);
        say(String.format(
                Locale.ROOT,
                "| %d | %s | %.2f, %.2f | %.2f, %.2f |",
                size,
                what,
                with.suspicionsPerNodeHour(),
                with.downsPerNodeHour(),
                without.suspicionsPerNodeHour(),
                without.downsPerNodeHour()));
    }

    private static void say(String line) {
        System.out.println(line);
    }
}
