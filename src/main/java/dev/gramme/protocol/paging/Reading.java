package dev.gramme.protocol.paging;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Reservation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Describes the gets and listings that lead to a result, without sending them. The code that runs it calls its
 * functions as the outcomes arrive, and it fails if one of them throws.
 */
public sealed interface Reading<T> {
    record Known<T>(T value) implements Reading<T> {}

    record Get<T>(GetCommand command, Function<GetOutcome, T> toResult) implements Reading<T> {}

    record ListPage<T>(ListCommand command, Function<ListOutcome, T> toResult) implements Reading<T> {}

    record Chain<S, T>(Reading<S> first, Function<S, Reading<T>> next) implements Reading<T> {}

    /** Runs one or more parts at the same time, and fails as soon as one of them does. */
    record Join<S, T>(List<Reading<S>> parts, Function<List<S>, T> toResult) implements Reading<T> {}

    record Recovery<T>(Reading<T> attempt, Predicate<Throwable> applies, Supplier<Reading<T>> instead)
            implements Reading<T> {}

    /** Takes steps until one has the last result. Unlike recursion, it keeps nothing of the earlier steps. */
    record Loop<T>(Supplier<Reading<T>> step, Predicate<T> isLast) implements Reading<T> {}

    /** Runs a step with a part of the memory, which is released however the step ends. */
    record WithMemory<T>(Reservation memory, Function<Reservation, Reading<T>> step) implements Reading<T> {}

    static <T> Reading<T> of(T value) {
        return new Known<>(value);
    }

    static Reading<GetOutcome> get(GetCommand command) {
        return new Get<>(command, Function.identity());
    }

    static Reading<ListOutcome> list(ListCommand command) {
        return new ListPage<>(command, Function.identity());
    }

    default <R> Reading<R> chain(Function<T, Reading<R>> next) {
        return new Chain<>(this, next);
    }

    default <R> Reading<R> map(Function<T, R> function) {
        return chain(value -> of(function.apply(value)));
    }

    default Reading<T> invoke(Consumer<T> action) {
        return map(value -> {
            action.accept(value);
            return value;
        });
    }

    default Reading<T> recover(Predicate<Throwable> applies, Supplier<Reading<T>> instead) {
        return new Recovery<>(this, applies, instead);
    }
}
