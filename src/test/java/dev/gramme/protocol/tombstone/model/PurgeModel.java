package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One partition with its owners, two other members, two clients, and a network that delivers some messages at the very
 * end. It runs in one thread, from one seed.
 */
final class PurgeModel {
    static final int OWNERS = 3;
    static final int MEMBERS = 5;
    private static final int KEYS = 2;
    private static final int STEPS = 2_500;
    private static final int HEALING_ROUNDS = 40;

    /** The faults other than lost, duplicated and late messages. */
    enum Trouble {
        NONE,
        RESTARTS,
        OLD_DISK,
        NEW_DISK
    }

    private record Delivery(int from, int to, ModelMessage message) {}

    private final Random random;
    private final Trouble trouble;
    private final @Nullable Rule brokenRule;
    private final ModelHistory history = new ModelHistory();
    private final List<ModelNode> nodes = new ArrayList<>();
    private final List<ModelClient> clients = new ArrayList<>();
    private final List<Delivery> inTransit = new ArrayList<>();
    /** Messages that arrive at any later time, or when everything else is over. */
    private final List<Delivery> late = new ArrayList<>();

    /** The faults of this run. Runs differ in them (Groce et al. 2012, "Swarm Testing"). */
    private final int lossPercent;

    private final int latePercent;
    private final int restartsPerMille;
    private final int hintsPerMille;
    private final int exchangesPerMille;
    private int operations;
    private int purged;
    private boolean reliable;
    private boolean over;
    private boolean diskLost;
    private ModelDisk oldDisk = new ModelDisk();
    private int restoredNode = -1;

    /** @param brokenRule the rule that the nodes ignore; null if they follow all */
    PurgeModel(long seed, Trouble trouble, @Nullable Rule brokenRule) {
        this.random = new Random(seed);
        this.trouble = trouble;
        this.brokenRule = brokenRule;
        this.lossPercent = random.nextInt(3) * 12;
        this.latePercent = 5 + random.nextInt(3) * 15;
        this.restartsPerMille = random.nextInt(2) * 6;
        this.exchangesPerMille = random.nextInt(2) * 10;
        this.hintsPerMille = random.nextBoolean() ? 20 : 3;
        for (int id = 0; id < MEMBERS; id++) {
            nodes.add(new ModelNode(id, this));
        }
        clients.add(new ModelClient(history));
        clients.add(new ModelClient(history));
    }

    boolean holds(Rule rule) {
        return rule != brokenRule;
    }

    Random random() {
        return random;
    }

    ModelHistory history() {
        return history;
    }

    int nextOperation() {
        return ++operations;
    }

    /** The number of keys that owners have purged. */
    int purged() {
        return purged;
    }

    void keyPurged() {
        purged++;
    }

    void send(int from, int to, ModelMessage message) {
        Delivery delivery = new Delivery(from, to, message);
        boolean kept = reliable || random.nextInt(100) >= lossPercent;
        if (kept) {
            inTransit.add(delivery);
        }
        if (!over && random.nextInt(100) < latePercent) {
            late.add(delivery);
        }
    }

    /** How many replicas acknowledge a write. Where disks lose data, one replica is not enough. */
    int acknowledgedAt() {
        return trouble == Trouble.OLD_DISK || trouble == Trouble.NEW_DISK ? 2 : 1;
    }

    /** Runs the model, lets it recover, and returns a description of each violation. */
    List<String> run() {
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        reliable = true;
        heal();
        // Now deliver the messages that were late all the time.
        over = true;
        while (!late.isEmpty()) {
            deliver(late);
        }
        heal();
        List<SortedMap<Integer, VersionSet>> owners =
                nodes.stream().limit(OWNERS).map(node -> node.disk.store).toList();
        List<String> found = history.violations(owners, diskLost);
        owners.getFirst().forEach((key, state) -> {
            if (state.values().isEmpty()) {
                found.add("key " + key + " was deleted and is not purged: " + state);
            }
        });
        return found;
    }

    private void step() {
        int roll = random.nextInt(1_000);
        ModelNode node = nodes.get(random.nextInt(MEMBERS));
        ModelNode owner = nodes.get(random.nextInt(OWNERS));
        int key = random.nextInt(KEYS);
        ModelClient client = clients.get(random.nextInt(clients.size()));
        if (roll < 800) {
            deliver(inTransit);
        } else if (roll < 815) {
            node.requests.put(key, random.nextInt(5) < 3, client.of(key));
        } else if (roll < 840) {
            node.requests.get(key);
        } else if (roll < 880) {
            node.requests.finishGets(client);
        } else if (roll < 885) {
            node.requests.giveUpGets();
        } else if (roll < 900) {
            node.requests.askFallbacks();
        } else if (roll < 900 + hintsPerMille) {
            node.deliverHints();
        } else if (roll >= 920 && roll < 920 + exchangesPerMille) {
            owner.sendStateTo(random.nextInt(OWNERS));
        } else if (roll >= 930 && roll < 960) {
            nodes.getFirst().lead();
        } else if (roll >= 960 && roll < 965) {
            owner.lead();
        } else if (roll >= 965 && roll < 980) {
            deliver(late);
        } else if (roll >= 980 && roll < 985) {
            owner.pullIfIncomplete();
        } else {
            trouble(node, roll);
        }
    }

    private void trouble(ModelNode node, int roll) {
        if (trouble == Trouble.NONE || roll < 985) {
            return;
        }
        if (roll < 985 + restartsPerMille) {
            node.restart();
        } else if (trouble == Trouble.OLD_DISK && roll == 992) {
            // Only one node's disk is put back. If two lose data, acknowledged writes may be lost.
            restoredNode = restoredNode < 0 ? node.id : restoredNode;
            oldDisk = nodes.get(restoredNode).disk.copy();
        } else if (trouble == Trouble.OLD_DISK && roll == 993 && restoredNode >= 0) {
            replaceDisk(nodes.get(restoredNode), oldDisk.copy());
        } else if (trouble == Trouble.NEW_DISK && roll == 994 && !diskLost) {
            replaceDisk(node, new ModelDisk());
        }
    }

    private void replaceDisk(ModelNode node, ModelDisk disk) {
        diskLost = true;
        node.disk = disk;
        node.restart();
    }

    private void deliver(List<Delivery> from) {
        if (!from.isEmpty()) {
            Delivery delivery = from.remove(random.nextInt(from.size()));
            boolean step =
                    delivery.message() instanceof ModelMessage.Ask || delivery.message() instanceof ModelMessage.Raise;
            if (step
                    && !reliable
                    && trouble == Trouble.OLD_DISK
                    && delivery.to() == restoredNode
                    && random.nextInt(8) == 0) {
                // The worst moment is the middle of a round.
                replaceDisk(nodes.get(restoredNode), oldDisk.copy());
            }
            nodes.get(delivery.to()).handle(delivery.from(), delivery.message());
        }
    }

    private void heal() {
        for (int round = 0; round < HEALING_ROUNDS; round++) {
            while (!inTransit.isEmpty()) {
                deliver(inTransit);
            }
            nodes.forEach(node -> node.requests.giveUpGets());
            nodes.forEach(node -> node.requests.askFallbacks());
            nodes.forEach(ModelNode::deliverHints);
            nodes.forEach(ModelNode::pullIfIncomplete);
            for (int owner = 0; owner < OWNERS; owner++) {
                for (int other = 0; other < OWNERS; other++) {
                    nodes.get(owner).sendStateTo(other);
                }
            }
            while (!inTransit.isEmpty()) {
                deliver(inTransit);
            }
            nodes.get(round % OWNERS).lead();
        }
        while (!inTransit.isEmpty()) {
            deliver(inTransit);
        }
    }

    /** The contents of all disks, and the number of operations. */
    String finalState() {
        StringBuilder finalState = new StringBuilder().append(operations);
        for (ModelNode node : nodes) {
            finalState
                    .append('\n')
                    .append(node.id)
                    .append(": ")
                    .append(node.disk.store)
                    .append(node.disk.hints);
            finalState.append(node.disk.purgedFence).append(' ').append(node.disk.promisedFence);
        }
        return finalState.toString();
    }
}
