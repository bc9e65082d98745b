package dev.gramme.it.measurements.paper;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Token;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.RingSnapshotCodec;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Says which nodes own a key, in one of the three ways of the paper's section 6.2. */
interface Placement {
    int REPLICAS = 3;
    /** A token has 16 bytes; 2 more say which node has it. */
    int TOKEN_BYTES = 18;

    /** Returns the numbers of the key's owners. */
    int[] owners(Key key);

    /** The bytes that each node must know. */
    long tableBytes();

    /**
     * The first strategy: each node has random tokens, and these also divide the ring into partitions.
     *
     * @param tokens of each node
     */
    static Placement byTokens(int nodes, int tokens, Random random) {
        Tokens ring = new Tokens(nodes, tokens, random);
        return new Placement() {
            @Override
            public int[] owners(Key key) {
                return ring.after(high(key.token()));
            }

            @Override
            public long tableBytes() {
                return (long) nodes * tokens * TOKEN_BYTES;
            }
        };
    }

    /** The second strategy: each node has random tokens, but all partitions have the same size. */
    static Placement ofEqualPartitions(int nodes, int tokens, int partitions, Random random) {
        Tokens ring = new Tokens(nodes, tokens, random);
        int[][] owners = new int[partitions][];
        for (int i = 0; i < partitions; i++) {
            owners[i] = ring.after((i + 1.0) / partitions);
        }
        return new Placement() {
            @Override
            public int[] owners(Key key) {
                return owners[key.token().partition(partitions)];
            }

            @Override
            public long tableBytes() {
                return (long) nodes * tokens * TOKEN_BYTES;
            }
        };
    }

    /** The third strategy, which is the program's own. */
    static Placement ofRing(int nodes, int partitions) {
        Ring ring = Claim.first(partitions, REPLICAS, members(nodes));
        List<NodeId> ids = List.copyOf(ring.memberIds());
        int[][] owners = new int[partitions][];
        for (int i = 0; i < partitions; i++) {
            owners[i] = ring.owners(i).stream().mapToInt(ids::indexOf).toArray();
        }
        return new Placement() {
            @Override
            public int[] owners(Key key) {
                return owners[key.token().partition(partitions)];
            }

            @Override
            public long tableBytes() {
                return encoded(ring).size();
            }
        };
    }

    static List<RingMember> members(int nodes) {
        return IntStream.range(0, nodes)
                .mapToObj(
                        i -> new RingMember(new NodeId("node" + i), RingMember.UNKNOWN_ZONE, RingMember.DEFAULT_WEIGHT))
                .toList();
    }

    /** Returns the size of the ring as nodes send and store it. */
    static Bytes encoded(Ring ring) {
        ByteWriter out = new ByteWriter(1 << 16);
        RingSnapshotCodec.write(out, new RingSnapshot(ring, null, List.of()));
        return out.toBytes();
    }

    /** Returns the place of a token on the ring, from 0 to 1. */
    private static double high(Token token) {
        return (token.high() >>> 11) * 0x1p-53;
    }

    /** The random tokens of all nodes, in order. */
    final class Tokens {
        private final double[] places;
        private final int[] nodes;

        Tokens(int nodes, int tokensOfEach, Random random) {
            int size = nodes * tokensOfEach;
            List<double[]> all = new ArrayList<>(size);
            for (int i = 0; i < size; i++) {
                all.add(new double[] {random.nextDouble(), i % nodes});
            }
            all.sort((one, other) -> Double.compare(one[0], other[0]));
            this.places = all.stream().mapToDouble(token -> token[0]).toArray();
            this.nodes = all.stream().mapToInt(token -> (int) token[1]).toArray();
        }

        /** Returns the first different nodes after a place. */
        int[] after(double place) {
            int found = Arrays.binarySearch(places, place);
            int next = found < 0 ? -found - 1 : found;
            Set<Integer> owners = new LinkedHashSet<>();
            for (int i = 0; owners.size() < REPLICAS; i++) {
                owners.add(nodes[(next + i) % nodes.length]);
            }
            return owners.stream().mapToInt(Integer::intValue).toArray();
        }
    }
}
