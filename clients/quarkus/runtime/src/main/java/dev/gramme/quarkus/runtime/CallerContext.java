package dev.gramme.quarkus.runtime;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Converts the client's results, which arrive on its own threads, and moves them to the subscriber's event loop. */
public final class CallerContext {
    private CallerContext() {}

    public static <T> Uni<T> uni(Supplier<? extends CompletionStage<T>> call) {
        return Uni.createFrom()
                .deferred(() -> Uni.createFrom().<T>completionStage(call).emitOn(current()));
    }

    /** Also releases a result that is on its way to the event loop when the subscriber cancels. */
    public static <T> Uni<T> acquiring(Supplier<? extends CompletionStage<T>> call, Consumer<T> release) {
        return Uni.createFrom().deferred(() -> {
            CompletionStage<T> acquired = call.get();
            return CallerContext.<T>uni(() -> acquired).onCancellation().invoke(() -> acquired.thenAccept(release));
        });
    }

    public static <T> Multi<T> multi(Supplier<Flow.Publisher<T>> call) {
        return Multi.createFrom().deferred(() -> {
            Flow.Publisher<T> source = call.get();
            Executor context = current();
            return Multi.createFrom().<T>publisher(subscriber -> source.subscribe(new Relay<>(subscriber, context)));
        });
    }

    /** A worker context runs one task at a time, so a worker that awaits a result would block its delivery. */
    public static Executor current() {
        Context context = Vertx.currentContext();
        return context == null || !context.isEventLoopContext()
                ? Runnable::run
                : task -> context.runOnContext(unused -> task.run());
    }

    /** Unlike {@code Multi.emitOn}, this requests no items in advance, and a failure overtakes no items. */
    private static final class Relay<T> implements Flow.Subscriber<T> {
        private final Flow.Subscriber<? super T> subscriber;
        private final Executor context;

        Relay(Flow.Subscriber<? super T> subscriber, Executor context) {
            this.subscriber = subscriber;
            this.context = context;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            context.execute(() -> subscriber.onSubscribe(subscription));
        }

        @Override
        public void onNext(T item) {
            context.execute(() -> subscriber.onNext(item));
        }

        @Override
        public void onError(Throwable failure) {
            context.execute(() -> subscriber.onError(failure));
        }

        @Override
        public void onComplete() {
            context.execute(subscriber::onComplete);
        }
    }
}
