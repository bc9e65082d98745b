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
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * Measures the cost of making two replicas equal that differ in some keys. Both sides run the production code in one
 * thread, over trees in memory. Every message is encoded and its bytes are counted. There is no network and no disk.
 *
 * <p>To run it by hand: {@code ExchangeCost [keys] [file.svg]} with {@code -Xmx3g}. It prints a line for each power of
 * ten of keys that differ, up to all of them (1,000,000 by default), and draws a picture if a file is named ({@link
 * ExchangePlot}). {@code ExchangeCost 1000000 docs/figures/exchange-cost.svg} has drawn that file.
 */
final class ExchangeCost {
    private static final int PARTITIONS = 256;
    private static final int VALUE_BYTES = 100;
    private static final int PAGE_KEYS = 500;

    /**
     * The cost of one repair.
     *
     * @param bytes of all messages, in both directions
     * @param messages in both directions
     * @param millis CPU time of both sides, including encoding
     */
    record Cost(int differing, long bytes, int messages, long millis) {}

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

    /** The CPU time of this thread, which does all the work. Other work on the machine is not included. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /**
     * Gives {@code differing} keys, evenly spread, a newer version, alternately at one side and at the other. Then
     * makes both sides equal, and returns the cost of that.
     */
    Cost repair(int differing, long actor) {
        for (int i = 0; i < differing; i++) {
            int number = (int) ((long) i * keys / differing);
            VersionSet before = owners.a.ownState(owners.a.ring.partitionOf(key(number)), key(number));
            Version newer = state(number, actor).siblings().getFirst();
            (i % 2 == 0 ? owners.a : owners.b).merge(key(number), before.put(before.context(), newer));
        }
        owners.bytes = 0;
        owners.messages = 0;
        owners.keepsMessages = false;
        owners.a.exchanged.clear();
        long began = cpuNanos();
        owners.a.askNow(null);
        while (owners.a.exchanged.size() < PARTITIONS) {
            owners.pass(TwoOwners.TICK_MILLIS);
        }
        long millis = (cpuNanos() - began) / 1_000_000;
        if (!owners.areEqual()) {
            throw new IllegalStateException("the two are not equal");
        }
        return new Cost(differing, owners.bytes, owners.messages, millis);
    }

    /**
     * Copies all states of one side in pages, as a joining node does. Returns the bytes of the pages, and the CPU
     * time to encode, decode and merge them.
     */
    Cost fullCopy() {
        KeptTrees joiningNode = new KeptTrees(PARTITIONS);
        long bytes = 0;
        int messages = 0;
        long began = cpuNanos();
        for (int p = 0; p < PARTITIONS; p++) {
            List<Message.KeyState> page = new ArrayList<>();
            for (var entry : owners.a.trees.states(p).entrySet()) {
                page.add(new Message.KeyState(entry.getKey(), StateDigest.of(entry.getValue()), entry.getValue()));
                if (page.size() == PAGE_KEYS) {
                    bytes += copy(p, page, joiningNode);
                    messages++;
                    page.clear();
                }
            }
            bytes += copy(p, page, joiningNode);
            messages++;
        }
        return new Cost(keys, bytes, messages, (cpuNanos() - began) / 1_000_000);
    }

    private static long copy(int partition, List<Message.KeyState> page, KeptTrees joiningNode) {
        Bytes bytes = MessageCodec.encode(new Message.StatesPage(1, ReplicaStatus.OK, page, true));
        if (!(MessageCodec.decode(bytes) instanceof Message.StatesPage decoded)) {
            throw new IllegalStateException("a page was decoded as another message");
        }
        decoded.entries().forEach(each -> joiningNode.set(partition, each.key(), each.state()));
        return bytes.size();
    }

    public static void main(String[] arguments) throws IOException {
        int keys = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 1_000_000;
        ExchangeCost cost = new ExchangeCost(keys);
        // These runs only warm up.
        cost.fullCopy();
        cost.repair(keys / 100, 2);
        cost.repair(0, 2);
        Cost copy = cost.fullCopy();
        System.out.println(keys + " keys of " + VALUE_BYTES + " bytes in " + PARTITIONS + " partitions; a full copy: "
                + copy.bytes() + " bytes, " + copy.messages() + " messages, " + copy.millis() + " ms");
        List<Cost> costs = new ArrayList<>();
        costs.add(cost.repair(0, 3));
        for (int differing = 1; differing <= keys; differing *= 10) {
            costs.add(cost.repair(differing, costs.size() + 3));
        }
        for (Cost measured : costs) {
            System.out.println(String.format(
                    Locale.ROOT,
                    "differing %9d: %11d bytes, %8d messages, %6d ms",
                    measured.differing(),
                    measured.bytes(),
                    measured.messages(),
                    measured.millis()));
        }
        if (arguments.length > 1) {
            String title = String.format(
                    Locale.ROOT,
                    "Two replicas of %,d keys of %d bytes in %d partitions are made equal",
                    keys,
                    VALUE_BYTES,
                    PARTITIONS);
            Files.writeString(Path.of(arguments[1]), new ExchangePlot(costs, copy).svg(title));
        }
    }
}
