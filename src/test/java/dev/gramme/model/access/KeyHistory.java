package dev.gramme.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BinaryOperator;

/**
 * A random history of keys at several nodes, which merge their tables in any order, late, and more than once. For each
 * node it remembers the revocations of which the node has heard, and checks that the node keeps them. The last node has
 * an older version, and never hears of keys that are limited to a prefix.
 */
final class KeyHistory {
    private static final int NODES = 4;

    private final SplittableRandom random;
    private final BinaryOperator<AccessKeyTable> merge;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<Dot> created = new HashSet<>();
    private final Set<Dot> removedAnywhere = new HashSet<>();
    /** Of keys that an older version does not know. */
    private final Set<Dot> newerSecrets = new HashSet<>();

    private long millis = 1_000;

    /** @param merge the merge of two tables, so that a wrong one can be tried */
    KeyHistory(long seed, BinaryOperator<AccessKeyTable> merge) {
        this.random = new SplittableRandom(seed);
        this.merge = merge;
        for (int actor = 1; actor <= NODES; actor++) {
            nodes.add(new Node(actor));
        }
    }

    /** A node's table, and what it must not forget. */
    private final class Node {
        final long actor;
        AccessKeyTable table = AccessKeyTable.OPEN;
        final Set<Dot> removed = new HashSet<>();
        final Map<Dot, Long> ends = new HashMap<>();

        Node(long actor) {
            this.actor = actor;
        }

        void change() {
            Dot dot = new Dot(actor, table.seen().counterOf(actor) + 1);
            Bytes hash = Bytes.utf8(dot.toString());
            List<AccessKey> keys = List.copyOf(table.keys().values());
            if (keys.isEmpty() || random.nextInt(3) == 0) {
                String bucket = !isOlder() && random.nextBoolean() ? "b/p*" : "b";
                Grant grant = new Grant("k" + dot.counter(), List.of(Permission.READ), List.of(bucket));
                table = table.with(new AccessKey(dot, grant, millis, hash));
                created.add(dot);
                newerSecrets.addAll(bucket.equals("b") ? Set.of() : Set.of(dot));
                return;
            }
            AccessKey key = keys.get(random.nextInt(keys.size()));
            if (random.nextInt(3) == 0) {
                removed.add(key.id());
                removedAnywhere.add(key.id());
                table = table.without(each -> each.id().equals(key.id()));
            } else {
                long end = millis + random.nextInt(3) * 10L;
                key.secrets().keySet().forEach(secret -> ends.merge(secret, end, Math::min));
                table = table.rotate(key, dot, hash, end, millis);
            }
            newerSecrets.addAll(key.grant().hasPrefixes() ? Set.of(dot) : Set.of());
        }

        private boolean isOlder() {
            return actor == NODES;
        }

        void receive(Node from, AccessKeyTable sent) {
            table = merge.apply(table, isOlder() ? understood(sent) : sent);
            removed.addAll(from.removed);
            from.ends.forEach((secret, end) -> {
                if (!isOlder() || !newerSecrets.contains(secret)) {
                    ends.merge(secret, end, Math::min);
                }
            });
        }

        void check() {
            assertFalse(isOlder() && !table.equals(understood(table)), "an older version has a key with a prefix");
            for (AccessKey key : table.keys().values()) {
                assertFalse(removed.contains(key.id()), () -> "the removed key " + key.name() + " is back");
                key.secrets().forEach((dot, secret) -> {
                    long end = ends.getOrDefault(dot, Grant.NEVER);
                    assertTrue(secret.endsMillis() <= end, () -> "the secret " + dot + " lives longer than " + end);
                });
            }
        }
    }

    /** Changes keys and merges tables, and checks every node after each step. */
    void run(int steps) {
        for (int step = 0; step < steps; step++) {
            millis += random.nextInt(10);
            Node node = nodes.get(random.nextInt(NODES));
            if (random.nextInt(3) == 0) {
                node.change();
            } else {
                Node from = nodes.get(random.nextInt(NODES));
                node.receive(from, from.table);
            }
            nodes.forEach(Node::check);
        }
    }

    /** Merges the tables of all nodes into each, in a random order, and returns the one that all have then. */
    AccessKeyTable settle() {
        for (int round = 0; round < 2; round++) {
            for (Node to : nodes) {
                int first = random.nextInt(NODES);
                for (int i = 0; i < NODES; i++) {
                    Node from = nodes.get((first + i) % NODES);
                    to.receive(from, from.table);
                }
                to.check();
            }
        }
        AccessKeyTable all = nodes.getFirst().table;
        nodes.forEach(node -> assertEquals(node.isOlder() ? understood(all) : all, node.table));
        created.removeAll(removedAnywhere);
        assertEquals(created, all.keys().keySet(), "only removed keys are gone");
        return nodes.getFirst().table;
    }

    private static AccessKeyTable understood(AccessKeyTable table) {
        return table.unawareOf(key -> key.grant().hasPrefixes());
    }

    AccessKeyTable tableOf(int node) {
        return nodes.get(node).table;
    }
}
