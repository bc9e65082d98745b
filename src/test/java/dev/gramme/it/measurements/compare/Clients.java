package dev.gramme.it.measurements.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Concurrent clients, spread evenly over the nodes. Each has a thread and a connection. */
final class Clients {
    static final int COUNT = 128;
    static final int VALUE_BYTES = 1024;

    private static final int FILL_ATTEMPTS = 10;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(10);

    private final Store store;
    private final List<FutureTask<Void>> tasks = new ArrayList<>();
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    /** Starts the clients, which each run {@code work} once. */
    Clients(Store store, Consumer<Connection> work) {
        this.store = store;
        for (int i = 0; i < COUNT; i++) {
            Connection connection = new Connection(i % Store.NODES);
            FutureTask<Void> task = new FutureTask<>(() -> {
                try (connection) {
                    work.accept(connection);
                }
                return null;
            });
            tasks.add(task);
            Thread.ofPlatform().daemon().start(task);
        }
    }

    /** Writes each key once. A store that is still cold may time out, so a write is tried several times. */
    static void fill(Store store, int keys) throws IOException, InterruptedException {
        AtomicInteger next = new AtomicInteger();
        Consumer<Connection> work = connection -> {
            for (int key = next.getAndIncrement(); key < keys; key = next.getAndIncrement()) {
                for (int attempt = 1; !connection.send(false, key); attempt++) {
                    if (attempt == FILL_ATTEMPTS) {
                        throw new IllegalStateException("key " + key + " could not be written");
                    }
                }
            }
        };
        new Clients(store, work).join();
    }

    void join() throws IOException, InterruptedException {
        for (FutureTask<Void> task : tasks) {
            try {
                task.get();
            } catch (ExecutionException e) {
                throw new IOException("a client has failed", e.getCause());
            }
        }
    }

    /** Connects at the first request, and again after a failure. */
    final class Connection implements AutoCloseable {
        private final int node;
        private Store.@Nullable Client client;

        private Connection(int node) {
            this.node = node;
        }

        /** Returns whether the request succeeded. Prints the first failure of all clients. */
        boolean send(boolean isRead, int key) {
            try {
                if (client == null) {
                    client = store.connect(node);
                }
                if (isRead) {
                    check(key, client.get("key" + key));
                } else {
                    client.put("key" + key, newValue(key));
                }
                return true;
            } catch (IOException e) {
                if (!hasFailed.getAndSet(true)) {
                    System.out.println("  the first failure: " + e);
                }
                close();
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
                return false;
            }
        }

        @Override
        public void close() {
            try (Store.Client ignored = client) {
                client = null;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** A value is random, so that no store can compress it, and begins with its key, so that reads can be checked. */
    private static byte[] newValue(int key) {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        return ByteBuffer.wrap(value).putInt(key).array();
    }

    private static void check(int key, byte[] value) throws IOException {
        if (value.length != VALUE_BYTES || ByteBuffer.wrap(value).getInt() != key) {
            throw new IOException("key " + key + " has a wrong value");
        }
    }
}
