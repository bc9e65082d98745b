package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.tombstone.model.ModelDisk.HintKey;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The requests that a node coordinates for its clients. */
final class ModelRequests {
    /** A put. It is over when every owner has the write, or another node keeps a hint for it. */
    private static final class Put {
        final int key;
        final int write;
        final VersionSet state;
        final long fence;
        final SortedSet<Integer> owedTo = new TreeSet<>();
        final SortedSet<Integer> storedAt = new TreeSet<>();

        Put(int key, int write, VersionSet state, long fence) {
            this.key = key;
            this.write = write;
            this.state = state;
            this.fence = fence;
        }
    }

    private static final class Get {
        final int key;
        long fence;
        long purgedFence;
        final SortedMap<Integer, ModelMessage.GetReply> replies = new TreeMap<>();

        Get(int key, long fence) {
            this.key = key;
            this.fence = fence;
        }
    }

    private final ModelNode node;
    private final SortedMap<Integer, Put> puts = new TreeMap<>();
    private final SortedMap<Integer, Get> gets = new TreeMap<>();

    ModelRequests(ModelNode node) {
        this.node = node;
    }

    void clear() {
        puts.clear();
        gets.clear();
    }

    /** Whether a request began under a lower fence. */
    boolean hasOlderThan(long fence) {
        return puts.values().stream().anyMatch(put -> put.fence < fence)
                || gets.values().stream().anyMatch(get -> get.fence < fence);
    }

    /** Starts a client's put or delete. */
    void put(int key, boolean delete, ModelClient.Seen seen) {
        int write = node.model.history().write(key, delete, seen.writes());
        int hintFor = node.owns() ? -1 : node.model.random().nextInt(PurgeModel.OWNERS);
        VersionSet before = node.owns() ? node.disk.state(key) : node.disk.hinted(key);
        Content content = delete ? Content.delete() : Content.value(Bytes.utf8("w" + write), "");
        VersionSet after = before.put(seen.context(), new Version(new Dot(write, 1), write, content));
        node.model.history().minted(write);
        Put put = new Put(key, write, after, node.owns() ? node.fence : node.fenceOf(key));
        if (node.owns()) {
            node.disk.store.put(key, after);
        } else {
            node.disk.hint(new HintKey(key, hintFor), after);
        }
        put.storedAt.add(node.id);
        int number = node.model.nextOperation();
        puts.put(number, put);
        for (int owner = 0; owner < PurgeModel.OWNERS; owner++) {
            if (owner != node.id && owner != hintFor) {
                put.owedTo.add(owner);
                node.model.send(node.id, owner, new ModelMessage.Put(number, key, after, put.fence, -1));
            }
        }
    }

    /** Stops waiting for one silent owner of each put, and keeps a hint for it, here or at another node. */
    void askFallbacks() {
        for (SortedMap.Entry<Integer, Put> each : new TreeMap<>(puts).entrySet()) {
            Put put = each.getValue();
            if (!put.owedTo.isEmpty()) {
                int owner = put.owedTo.first();
                int other = node.model.random().nextInt(PurgeModel.MEMBERS);
                if (other == node.id || other == owner) {
                    node.disk.hint(
                            new HintKey(put.key, owner),
                            node.owns() ? node.disk.state(put.key).merge(put.state) : put.state);
                    put.owedTo.remove(owner);
                } else {
                    node.model.send(
                            node.id, other, new ModelMessage.Put(each.getKey(), put.key, put.state, put.fence, owner));
                }
            }
        }
        finishPuts();
    }

    void get(int key) {
        int number = node.model.nextOperation();
        gets.put(number, new Get(key, node.fence));
        for (int asked = 0; asked < PurgeModel.MEMBERS; asked++) {
            if (asked < PurgeModel.OWNERS || node.model.random().nextInt(3) == 0) {
                node.model.send(node.id, asked, new ModelMessage.Get(number, key));
            }
        }
    }

    /**
     * Ends the gets that have enough answers: shows the result to a client, and repairs stale owners. Answers older
     * than a purge that the get has heard of do not count.
     */
    void finishGets(ModelClient client) {
        for (SortedMap.Entry<Integer, Get> each : new TreeMap<>(gets).entrySet()) {
            Get get = each.getValue();
            VersionSet merged = VersionSet.EMPTY;
            int counted = 0;
            long oldest = node.model.holds(Rule.OLD_ANSWERS_DO_NOT_COUNT) ? Long.MAX_VALUE : get.fence;
            for (ModelMessage.GetReply reply : get.replies.values()) {
                if (reply.fence() >= get.purgedFence || !node.model.holds(Rule.OLD_ANSWERS_DO_NOT_COUNT)) {
                    merged = merged.merge(reply.state());
                    counted += reply.counts() ? 1 : 0;
                    oldest = node.model.holds(Rule.OLD_ANSWERS_DO_NOT_COUNT) ? Math.min(oldest, reply.fence()) : oldest;
                }
            }
            if (counted >= 2) {
                gets.remove(each.getKey());
                client.saw(get.key, merged);
                repair(get, merged, oldest);
            }
        }
    }

    private void repair(Get get, VersionSet merged, long oldest) {
        for (SortedMap.Entry<Integer, ModelMessage.GetReply> reply : get.replies.entrySet()) {
            if (reply.getKey() < PurgeModel.OWNERS && !reply.getValue().state().equals(merged)) {
                node.model.send(node.id, reply.getKey(), new ModelMessage.Put(0, get.key, merged, oldest, -1));
            }
        }
    }

    private void finishPuts() {
        puts.values().removeIf(put -> {
            if (put.storedAt.size() >= node.model.acknowledgedAt()) {
                node.model.history().acknowledged(put.write);
            }
            return put.owedTo.isEmpty();
        });
    }

    /** Lets all gets run into their deadline. */
    void giveUpGets() {
        gets.clear();
    }

    void replied(int from, ModelMessage.GetReply reply) {
        Get get = gets.get(reply.op());
        if (get != null) {
            get.replies.put(from, reply);
            get.purgedFence = Math.max(get.purgedFence, reply.purgedFence());
        }
    }

    void replied(int from, ModelMessage.PutReply reply) {
        Put put = puts.get(reply.op());
        if (put != null && reply.ok()) {
            put.storedAt.add(from);
            put.owedTo.remove(reply.hintFor() < 0 ? from : reply.hintFor());
            finishPuts();
        }
    }
}
