package dev.gramme.protocol.codec;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prints encoded messages of every type, one on each line, as a fixture of the release that runs it. */
final class MessageListing {
    private static final int OF_EACH_TYPE = 12;
    private static final int MAX_BYTES = 1_000;

    private MessageListing() {}

    public static void main(String[] arguments) {
        RandomMessages messages = new RandomMessages(new SplittableRandom(1));
        IntStream.range(0, RandomMessages.TYPES)
                .boxed()
                .flatMap(type -> Stream.generate(() -> messages.next(type))
                        .filter(message -> MessageCodec.encode(message).size() <= MAX_BYTES)
                        .limit(OF_EACH_TYPE))
                .map(MessageListing::line)
                .forEach(System.out::println);
        examplesOfFormat18().forEach(message -> System.out.println(line(message)));
        examplesOfFormat19().forEach(message -> System.out.println(line(message)));
    }

    /** {@link RandomMessages} makes no condition on a time, no outline of a read, and no ring with an eviction. */
    static List<Message> examplesOfFormat18() {
        String onTime = """
                {"if":{"/due":{"atMost":"2027-03-01T13:00:00Z","asTimes":["atMost"]}},"increment":{"/n":1}}""";
        WriteMode outline = new WriteMode.AfterRead(VersionSet.EMPTY, PurgeFence.NONE).outline();

        NodeId owner = new NodeId("n1");
        Eviction eviction = new Eviction(
                new RingMember(new NodeId("n2"), "west", 7), BitSet.valueOf(new byte[] {2}), /* isAutomatic= */ true);
        Ring ring = new Ring(
                        2,
                        3,
                        new TreeMap<>(Map.of(owner, new RingMember(owner, "east", 100))),
                        List.of(List.of(owner), List.of(owner)))
                .withEviction(eviction);
        RingSnapshot snapshot = new RingSnapshot(ring, null, List.of());
        return List.of(
                patch(onTime, WriteMode.DIRECT),
                patch("{\"increment\":{\"/n\":1}}", outline),
                new Message.Sync(
                        "c", 2, 3, 5, 0, new Gossip(1, ring.hash(), 0, 0, List.of()), snapshot, null, null, null));
    }

    /** {@link RandomMessages} makes no read with an expired part, and no answer to a ping with unsaved buckets. */
    static List<Message> examplesOfFormat19() {
        Action put = Change.put(Bytes.utf8("{}")).asPatch(Bytes.EMPTY);
        PutCommand afterExpiry = new PutCommand(
                        Key.of("b", "k"), CausalContext.of(new Dot(1, 9)), 0, put, RequestOptions.DEFAULT)
                .withMode(new WriteMode.AfterRead(VersionSet.EMPTY, PurgeFence.NONE))
                .withUnexpired(CausalContext.of(new Dot(1, 2)).withDot(new Dot(1, 5)));
        return List.of(
                new Message.CoordinatePut(7, afterExpiry, PurgeFence.NONE, 0),
                new Message.Ack(7, new Gossip(1, 2, 3, 4, List.of()), /* hasUnsavedBuckets= */ true));
    }

    private static Message patch(String json, WriteMode mode) {
        Action change = Change.patch(Bytes.utf8(json)).asPatch(Bytes.EMPTY);
        PutCommand command = new PutCommand(Key.of("b", "k"), CausalContext.EMPTY, 0, change, RequestOptions.DEFAULT);
        return new Message.CoordinatePut(7, command.withMode(mode), PurgeFence.NONE, 0);
    }

    static String line(Message message) {
        return message.getClass().getSimpleName() + " "
                + HexFormat.of().formatHex(MessageCodec.encode(message).array());
    }
}
