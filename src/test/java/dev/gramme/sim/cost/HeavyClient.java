package dev.gramme.sim.cost;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Sends large requests to the first node, and counts them as volume. It repeats a failed one after a second. */
final class HeavyClient {
    static final int MEGABYTE = 1 << 20;

    /** Sends request {@code number} once, and reports whether it has succeeded. */
    interface Request {
        void send(int number, Consumer<Boolean> succeeded);
    }

    private final CostSimulation run;
    private final String bucket;
    private final Map<Integer, PutCommand> writesByNumber = new HashMap<>();
    private int begun;
    private int ended;

    HeavyClient(CostSimulation run, BucketProperties bucket) {
        this.run = run;
        this.bucket = run.set(bucket).bucket();
    }

    /** Returns the properties of the bucket that the simulator knows to have this policy, and keeps no history of. */
    static BucketProperties bucket(ConflictPolicy policy) {
        return BucketProperties.builder(Bucket.streamed(policy))
                .policy(policy)
                .quorums(2, 2)
                .build();
    }

    Key key(int number) {
        return Key.of(bucket, "k" + number);
    }

    NodeProcess process() {
        return run.first().process();
    }

    /** Returns a JSON value of this size that shares no text with others. */
    Content value(int bytes) {
        byte[] noise = new byte[Math.max(0, bytes - 16) * 3 / 4];
        new SplittableRandom(run.dice.next()).nextBytes(noise);
        return json("{\"text\":\"" + Base64.getEncoder().encodeToString(noise) + "\"}");
    }

    static Content json(String text) {
        return Content.value(Bytes.utf8(text), "application/json");
    }

    Bytes newName() {
        return Bytes.utf8(Long.toHexString(run.dice.next()));
    }

    PutCommand put(Key key, Content content) {
        return new PutCommand(
                key, CausalContext.EMPTY, 0, content.withIdempotencyKey(newName()), RequestOptions.DEFAULT);
    }

    /** Runs so many requests, {@code atOnce} at a time, until all have succeeded. */
    void run(int count, int atOnce, Request request) {
        begun = 0;
        ended = 0;
        while (begun < Math.min(count, atOnce)) {
            attempt(begun++, count, request);
        }
        run.await("the client's work", () -> ended == count);
    }

    private void attempt(int number, int count, Request request) {
        request.send(number, succeeded -> {
            if (!succeeded) {
                run.cluster.timeline().after(Timeline.SECOND, () -> attempt(number, count, request));
                return;
            }
            ended++;
            if (begun < count) {
                attempt(begun++, count, request);
            }
        });
    }

    void write(int count, int atOnce, IntFunction<PutCommand> commands) {
        writesByNumber.clear();
        run(count, atOnce, (number, succeeded) -> {
            PutCommand command = writesByNumber.computeIfAbsent(number, commands::apply);
            run.addVolume(sizeOf(command));
            process().put(command, outcome -> succeeded.accept(outcome instanceof PutOutcome.Written));
        });
    }

    /** Writes the first keys, as many at once as a batch of the largest size would. */
    void fill(int keys, int valueBytes) {
        write(keys, 16, number -> put(key(number), value(valueBytes)));
    }

    void read(int keys, int atOnce) {
        run(
                keys,
                atOnce,
                (number, succeeded) -> process().get(new GetCommand(key(number), RequestOptions.DEFAULT), outcome -> {
                    received(outcome);
                    succeeded.accept(outcome instanceof GetOutcome.Read);
                }));
    }

    void received(Object answer) {
        run.addVolume(MemoryIsBounded.reachableBytes(answer));
        run.memory.measure(run.first(), answer);
    }

    /** Sends a transaction once, and does not wait for it. */
    void transact(SimNode node, List<PutCommand> writes, Consumer<Transaction.Outcome> then) {
        writes.forEach(write -> run.addVolume(sizeOf(write)));
        List<Transaction.Operation> operations = writes.stream()
                .map(write -> new Transaction.Operation(write.withMode(Preconditions.NONE), true))
                .toList();
        Transaction transaction =
                new Transaction(newName(), newName(), operations, RequestOptions.DEFAULT_TIMEOUT_MILLIS, 60_000);
        node.process().transactions().run(transaction, Catalogue.of(node.buckets()), then);
    }

    /** A request counts as a kilobyte at least, for its headers and its key's bookkeeping. */
    static int sizeOf(PutCommand command) {
        return Math.max(
                1 << 10, CommandCodec.contentOf(command.action()).value().size());
    }
}
