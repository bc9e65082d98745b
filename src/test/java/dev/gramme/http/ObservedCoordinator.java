package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes requests to a real coordinator. Tests see what was asked, and can delay requests or make them fail. */
public final class ObservedCoordinator implements RequestCoordinator {
    private final RequestCoordinator real;
    private final List<List<Key>> putsTogether = new CopyOnWriteArrayList<>();
    private final AtomicReference<PutOutcome> nextPut = new AtomicReference<>();
    private final AtomicReference<GetOutcome> nextGet = new AtomicReference<>();
    private final AtomicReference<ListOutcome> nextList = new AtomicReference<>();
    private final AtomicInteger heldPuts = new AtomicInteger();
    private volatile @Nullable CompletableFuture<Void> release;
    private volatile @Nullable RuntimeException failure;
    private volatile @Nullable PutCommand lastPut;
    private volatile @Nullable GetCommand lastGet;
    private volatile List<Explanation.Replica> otherReplicas = List.of();
    private volatile long aheadMillis;

    private final AtomicInteger listedKeys = new AtomicInteger();

    public ObservedCoordinator(RequestCoordinator real) {
        this.real = real;
    }

    public void nextPutEndsAs(PutOutcome outcome) {
        nextPut.set(outcome);
    }

    public void nextGetEndsAs(GetOutcome outcome) {
        nextGet.set(outcome);
    }

    public void nextListEndsAs(ListOutcome outcome) {
        nextList.set(outcome);
    }

    public void failWith(RuntimeException thrown) {
        failure = thrown;
    }

    /** Lets puts wait until the future is complete. */
    public void holdPuts(CompletableFuture<Void> until) {
        release = until;
    }

    public int heldPuts() {
        return heldPuts.get();
    }

    /** Dates the answers to gets and explanations so many seconds ahead. */
    public void advanceReadClock(long seconds) {
        aheadMillis = seconds * 1_000;
    }

    /** Adds an owner that is down to all explanations. */
    public void explainAsDown(String owner) {
        otherReplicas = List.of(new Explanation.Replica(new NodeId(owner), true, "down", "down", null, false));
    }

    public PutCommand lastPut() {
        assertThat(lastPut).as("the last put").isNotNull();
        return lastPut;
    }

    public GetCommand lastGet() {
        assertThat(lastGet).as("the last get").isNotNull();
        return lastGet;
    }

    /** The keys of each call of {@link #putTogether}. */
    public List<List<Key>> putsTogether() {
        return List.copyOf(putsTogether);
    }

    private <T> Uni<T> answer(@Nullable T forced, Supplier<Uni<T>> request) {
        if (failure != null) {
            return Uni.createFrom().failure(failure);
        }
        return forced == null ? request.get() : Uni.createFrom().item(forced);
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        lastPut = command;
        if (release != null && !release.isDone()) {
            heldPuts.incrementAndGet();
            Context caller = Vertx.currentContext();
            return Uni.createFrom()
                    .completionStage(release)
                    .emitOn(task -> caller.runOnContext(released -> task.run()))
                    .chain(() -> real.put(command));
        }
        return answer(nextPut.getAndSet(null), () -> real.put(command));
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        putsTogether.add(commands.stream().map(PutCommand::key).toList());
        return answer(null, () -> real.putTogether(commands));
    }

    @Override
    public Uni<PutOutcome> renew(Renewal renewal) {
        return answer(null, () -> real.renew(renewal));
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        lastGet = command;
        return answer(nextGet.getAndSet(null), () -> real.get(command).map(this::ahead));
    }

    private GetOutcome ahead(GetOutcome outcome) {
        return outcome instanceof GetOutcome.Read read
                ? new GetOutcome.Read(
                        read.versions(),
                        read.atMillis() + aheadMillis,
                        read.fastest(),
                        read.replies(),
                        read.replicaState(),
                        read.fence(),
                        read.isConfirmed())
                : outcome;
    }

    /** A listing falls back from a failed survey to a page, so the forced outcome applies to both. */
    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        return answer(
                command instanceof ListCommand.Survey ? nextList.get() : nextList.getAndSet(null),
                () -> real.list(command).invoke(this::countListed));
    }

    private void countListed(ListOutcome outcome) {
        if (outcome instanceof ListOutcome.Keys page) {
            listedKeys.addAndGet(page.entries().size());
        }
    }

    /** Returns how many keys the pages of single partitions have held. */
    public int listedKeys() {
        return listedKeys.get();
    }

    @Override
    public Uni<Boolean> awaitIndexes(int timeoutMillis) {
        return real.awaitIndexes(timeoutMillis);
    }

    @Override
    public Uni<Explanation> explain(Key key) {
        return answer(null, () -> real.explain(key))
                .map(found -> new Explanation(
                        key,
                        found.token(),
                        found.partition(),
                        Stream.concat(otherReplicas.stream(), found.replicas().stream())
                                .toList(),
                        found.merged(),
                        found.atMillis() + aheadMillis));
    }

    @Override
    public Now now() {
        return real.now();
    }
}
