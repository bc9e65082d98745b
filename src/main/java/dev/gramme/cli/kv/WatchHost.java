package dev.gramme.cli.kv;

import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.watch.IncompleteAnswerException;
import dev.gramme.protocol.watch.ShardReader;
import dev.gramme.protocol.watch.Watcher;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the reads of a {@link Watcher}. A virtual thread long-polls each shard, while the caller delivers events. */
final class WatchHost implements Watcher.Host, AutoCloseable {
    private static final int POLL_MILLIS = 500;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CompletionService<Watcher.Result> results = new ExecutorCompletionService<>(threads);
    private final ShardReader reader;
    private final Consumer<String> save;
    private final BooleanSupplier goesOn;
    private final boolean prints;

    /** @param prints whether to stop once nobody reads standard output */
    WatchHost(ShardReader reader, Consumer<String> save, BooleanSupplier goesOn, boolean prints) {
        this.reader = reader;
        this.save = save;
        this.goesOn = goesOn;
        this.prints = prints;
    }

    @Override
    public void request(int index, String position) {
        results.submit(() -> new Watcher.Result(index, untilAnswered(() -> reader.read(position))));
    }

    @Override
    public @Nullable Position startOf(Shard shard) {
        return untilAnswered(() -> Optional.ofNullable(reader.startOf(shard))).orElse(null);
    }

    private static <T> T untilAnswered(Supplier<T> request) {
        return NodeStreamApi.retries().run(() -> {
            try {
                return request.get();
            } catch (IncompleteAnswerException e) {
                throw new RequestFailedException(String.valueOf(e.getMessage()), false);
            }
        });
    }

    @Override
    public Watcher.@Nullable Result poll() {
        try {
            Future<Watcher.Result> next = results.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            return next == null ? null : next.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (InterruptedException e) {
            throw StopSignal.interrupted();
        }
    }

    @Override
    public boolean goesOn() {
        return goesOn.getAsBoolean() && !(prints && OutputPipe.hasLostReader());
    }

    @Override
    public void save(String positions) {
        save.accept(positions);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
