package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Counts the bytes of making two replicas equal that differ in some keys. Both sides run the production code in one
 * thread, over trees in memory. Every message is encoded and its bytes are counted. There is no network and no disk.
 */
final class ExchangeCost {
    private static final int PARTITIONS = 256;
    private static final int VALUE_BYTES = 100;
    private static final int PAGE_KEYS = 500;

    private final int keys;
    private final List<VersionSet> states;
    private final TwoOwners owners = new TwoOwners(new ExchangeLimits(4, 3_600_000), PARTITIONS);

    ExchangeCost(int keys) {
        this.keys = keys;
        this.states = new ArrayList<>(keys);
        for (int i = 0; i < keys; i++) {
            states.add(state(i, 1));
            owners.a.merge(key(i), states.get(i));
            owners.b.merge(key(i), states.get(i));
        }
        owners.a.exchanged.clear();
    }

    private static Key key(int number) {
        return Key.of("users", "user-" + number);
    }

    private static VersionSet state(int number, long actor) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(number * 31L + actor).nextBytes(value);
        Dot dot = new Dot(0x7A3B_0000_0000_0000L + actor, number + 1);
        Version version = new Version(dot, number, Content.value(Bytes.of(value), "application/octet-stream"));
        return new VersionSet(CausalContext.of(dot), List.of(version));
    }

    /**
     * Gives {@code differing} keys, evenly spread, a newer version, alternately at one side and at the other. Then
     * makes both sides equal, and returns the bytes of all messages, in both directions.
     */
    long repair(int differing, long actor) {
        for (int i = 0; i < differing; i++) {
            int number = (int) ((long) i * keys / differing);
            VersionSet before = owners.a.ownState(owners.a.ring.partitionOf(key(number)), key(number));
            Version newer = state(number, actor).siblings().getFirst();
            (i % 2 == 0 ? owners.a : owners.b).merge(key(number), before.put(before.context(), newer));
        }
        owners.bytes = 0;
        owners.keepsMessages = false;
        owners.a.exchanged.clear();
        owners.a.askNow(null);
        while (owners.a.exchanged.size() < PARTITIONS) {
            owners.pass(TwoOwners.TICK_MILLIS);
        }
        if (!owners.areEqual()) {
            throw new IllegalStateException("the two are not equal");
        }
        return owners.bytes;
    }

    /** Returns the bytes of the pages in which a joining node would copy all states of one side. */
    long fullCopy() {
        long bytes = 0;
        for (int p = 0; p < PARTITIONS; p++) {
            List<Message.KeyState> page = new ArrayList<>();
            for (var entry : owners.a.trees.states(p).entrySet()) {
                page.add(new Message.KeyState(entry.getKey(), StateDigest.of(entry.getValue()), entry.getValue()));
                if (page.size() == PAGE_KEYS) {
                    bytes += bytesOf(page);
                    page.clear();
                }
            }
            bytes += bytesOf(page);
        }
        return bytes;
    }

    private static long bytesOf(List<Message.KeyState> page) {
        return MessageCodec.encode(new Message.StatesPage(1, ReplicaStatus.OK, page, true))
                .size();
    }
}
