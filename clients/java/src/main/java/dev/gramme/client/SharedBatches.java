package dev.gramme.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Lets concurrent calls share batches, without a thread of its own. The first caller opens a batch and sends it as soon
 * as fewer than {@link #MAX_IN_FLIGHT} are in flight. Other callers join it while it waits, so a lone call never waits.
 */
final class SharedBatches {
    static final int MAX_OPERATIONS = 100;
    static final int MAX_BYTES = 256 << 10;
    static final int MAX_IN_FLIGHT = 4;
    /** Then a batch is sent anyway, so that a silent node holds up only those that it was sent. */
    private static final long MAX_WAIT_NANOS = 5_000_000;

    private static final class Batch {
        final List<Operation> operations = new ArrayList<>();
        final Map<String, Integer> indexByPath = new HashMap<>();
        final CompletableFuture<List<Answer>> answers = new CompletableFuture<>();
        int bytes;
        boolean isOpen;
    }

    private final Semaphore slots = new Semaphore(MAX_IN_FLIGHT);
    private Batch latest = new Batch();

    /** Makes one attempt. {@code sender} runs only if this call opens the batch. */
    Answer send(Operation operation, long patienceNanos, Function<List<Operation>, List<Answer>> sender) {
        Batch batch;
        boolean isSender;
        int index;
        synchronized (this) {
            // A node runs a batch's operations on one key in turn, but concurrent requests share a round of writes.
            boolean isRepeated = operation.isWrite() && latest.indexByPath.containsKey(operation.path());
            boolean isFull = latest.operations.size() == MAX_OPERATIONS || latest.bytes + operation.size() > MAX_BYTES;
            isSender = !latest.isOpen || isRepeated || isFull;
            batch = isSender ? new Batch() : latest;
            latest = batch;
            batch.isOpen = true;
            // Gets of one key share an answer. It is fresh for all of them, because the batch has not been sent.
            index = batch.indexByPath.computeIfAbsent(operation.path(), path -> batch.operations.size());
            if (index == batch.operations.size()) {
                batch.operations.add(operation);
                batch.bytes += operation.size();
            }
        }
        try {
            if (isSender) {
                send(batch, sender);
            }
            // A little longer than the sender, who knows which node was silent.
            return batch.answers
                    .get(patienceNanos + 10 * MAX_WAIT_NANOS, TimeUnit.NANOSECONDS)
                    .get(index);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Answer.none("", true, "interrupted");
        } catch (ExecutionException | TimeoutException e) {
            return Answer.none("", true, "no response in time");
        }
    }

    private void send(Batch batch, Function<List<Operation>, List<Answer>> sender) throws InterruptedException {
        boolean hasSlot = false;
        try {
            hasSlot = slots.tryAcquire(MAX_WAIT_NANOS, TimeUnit.NANOSECONDS);
            batch.answers.complete(sender.apply(close(batch)));
        } finally {
            if (!batch.answers.isDone()) {
                // This thread was interrupted or has failed. The others try again by themselves.
                batch.answers.complete(Collections.nCopies(close(batch).size(), Answer.none("", true, "not answered")));
            }
            if (hasSlot) {
                slots.release();
            }
        }
    }

    private synchronized List<Operation> close(Batch batch) {
        batch.isOpen = false;
        return batch.operations;
    }
}
