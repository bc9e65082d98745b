package dev.gramme.http.listing;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.ProblemReply;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.protocol.paging.ReadFailedException;
import dev.gramme.protocol.paging.Reading;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.function.Function;

/** Carries out a {@link Reading}. */
public final class Readings {
    private final Function<GetCommand, Uni<GetOutcome>> gets;
    private final Function<ListCommand, Uni<ListOutcome>> listings;

    public Readings(RequestCoordinator coordinator) {
        this(coordinator::get, coordinator::list);
    }

    public Readings(Function<GetCommand, Uni<GetOutcome>> gets, Function<ListCommand, Uni<ListOutcome>> listings) {
        this.gets = gets;
        this.listings = listings;
    }

    /** A {@link ReadFailedException} becomes the problem that the client gets. */
    public <T> Uni<T> run(Reading<T> reading) {
        return toUni(reading)
                .onFailure()
                .transform(thrown -> thrown instanceof ReadFailedException failed
                        ? ProblemReply.of(failed.failure(), String.valueOf(failed.getMessage()))
                                .toException()
                        : thrown);
    }

    private <T> Uni<T> toUni(Reading<T> reading) {
        return switch (reading) {
            case Reading.Known<T> known -> Uni.createFrom().item(known.value());
            case Reading.Get<T> get -> gets.apply(get.command()).map(get.toResult());
            case Reading.ListPage<T> page -> listings.apply(page.command()).map(page.toResult());
            case Reading.Chain<?, T> chain -> chained(chain);
            case Reading.Join<?, T> join -> joined(join);
            case Reading.Recovery<T> recovery ->
                toUni(recovery.attempt())
                        .onFailure(recovery.applies())
                        .recoverWithUni(() -> toUni(recovery.instead().get()));
            case Reading.Loop<T> loop ->
                Uni.createFrom()
                        .<T>deferred(() -> toUni(loop.step().get()))
                        .repeat()
                        .whilst(loop.isLast().negate())
                        .collect()
                        .last();
            case Reading.WithMemory<T> scope ->
                BodyMemory.during(scope.memory(), part -> toUni(scope.step().apply(part)));
        };
    }

    private <S, T> Uni<T> chained(Reading.Chain<S, T> chain) {
        return toUni(chain.first()).chain(value -> toUni(chain.next().apply(value)));
    }

    private <S, T> Uni<T> joined(Reading.Join<S, T> join) {
        List<Uni<S>> parts = join.parts().stream().map(this::toUni).toList();
        return Uni.join().all(parts).andFailFast().map(join.toResult());
    }
}
