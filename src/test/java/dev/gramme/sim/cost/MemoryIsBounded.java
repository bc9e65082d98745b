package dev.gramme.sim.cost;

import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no node holds more bytes than its budget. It trusts no counter of the node, but adds up the byte arrays
 * that its state machines can reach, and its queues for links and disk. It does not see what only a timer refers to.
 */
final class MemoryIsBounded {
    /** A quarter of the heap of a node with {@code --memory 512m}. The rest is for caches, memtables and HTTP. */
    static final long BUDGET_BYTES = 64 << 20;

    /** The parts of the simulator that stand for memory of the process. */
    private static final Set<String> OF_PROCESS = Set.of("NodeProcess", "ClientRequests", "PendingRequests");

    private static final ClassValue<List<Field>> REFERENCES = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type; isOfNode(each); each = each.getSuperclass()) {
                for (Field field : each.getDeclaredFields()) {
                    if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        fields.add(field);
                    }
                }
            }
            return fields;
        }
    };

    private final SimCluster cluster;
    private long mostBytes;

    MemoryIsBounded(SimCluster cluster) {
        this.cluster = cluster;
    }

    private static boolean isOfNode(Class<?> type) {
        return type.getName().startsWith("dev.gramme.")
                && (!type.getName().startsWith("dev.gramme.sim.")
                        || type.isHidden()
                        || OF_PROCESS.contains(type.getNestHost().getSimpleName()));
    }

    void measureAll() {
        cluster.nodes().forEach(node -> measure(node, List.of()));
    }

    /** @param answer that the node is handing to a client */
    void measure(SimNode node, Object answer) {
        NodeProcess process = node.process();
        if (process != null) {
            long queued = cluster.network().queuedBytes(node.id()) + node.disk().queuedBytes();
            mostBytes = Math.max(mostBytes, queued + reachableBytes(List.of(process, answer)));
        }
    }

    static long reachableBytes(Object root) {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> open = new ArrayList<>(List.of(root));
        long bytes = 0;
        while (!open.isEmpty()) {
            Object next = open.removeLast();
            if (next == null || !seen.add(next)) {
                continue;
            }
            switch (next) {
                case byte[] array -> bytes += array.length;
                case Object[] array -> Collections.addAll(open, array);
                case Collection<?> all -> open.addAll(all);
                case Map<?, ?> map -> map.forEach((key, value) -> Collections.addAll(open, key, value));
                default -> REFERENCES.get(next.getClass()).forEach(field -> open.add(valueOf(field, next)));
            }
        }
        return bytes;
    }

    private static Object valueOf(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    long mostBytes() {
        return mostBytes;
    }

    List<String> findings() {
        return mostBytes <= BUDGET_BYTES ? List.of() : List.of("a node held " + mostBytes + " bytes");
    }
}
