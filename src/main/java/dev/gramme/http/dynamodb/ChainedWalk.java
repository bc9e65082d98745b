package dev.gramme.http.dynamodb;

import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Concatenates the walks of a PartiQL SELECT, which has one for each key or range of keys that it names.
 *
 * <p>Most of these end with their first step, so a step also begins the following walks. Their items count only if all
 * walks before them have ended. Otherwise they begin again later, and fewer are read in advance.
 */
final class ChainedWalk implements Walk {
    private static final int FIRST_AT_ONCE = 4;
    private static final int MAX_AT_ONCE = 32;

    /** A step may begin so many walks for each one that the step before has finished. */
    private static final int GROWTH = 8;

    private record Step(Walk walk, Stream<Item> items) {}

    private final Queue<Supplier<Walk>> left;
    private @Nullable Walk unfinished;
    private int atOnce = FIRST_AT_ONCE;
    private int finished;

    ChainedWalk(List<Supplier<Walk>> walks) {
        this.left = new ArrayDeque<>(walks);
    }

    @Override
    public Uni<Stream<Item>> next(int wanted, Reservation memory) {
        if (unfinished != null && !unfinished.isOver()) {
            return unfinished.next(wanted, memory);
        }
        if (left.isEmpty()) {
            return Uni.createFrom().item(Stream.empty());
        }
        // The finished walks count, so that a search for one item among many missing keys speeds up too.
        List<Walk> walks = left.stream()
                .limit(Math.min(atOnce, wanted + finished))
                .map(Supplier::get)
                .toList();
        Reservation ahead = memory.part(ReadWindow.MAX_BYTES);
        List<Uni<Optional<Step>>> steps = new ArrayList<>(List.of(step(walks.getFirst(), wanted, memory)));
        for (Walk walk : walks.subList(1, walks.size())) {
            // A failure that lasts is reported when the walk has become the first.
            steps.add(step(walk, Math.ceilDiv(wanted, walks.size()), ahead)
                    .onFailure()
                    .recoverWithItem(Optional.empty()));
        }
        return Uni.join().all(steps).andFailFast().map(this::take);
    }

    private static Uni<Optional<Step>> step(Walk walk, int wanted, Reservation memory) {
        return walk.next(wanted, memory).map(items -> Optional.of(new Step(walk, items)));
    }

    private Stream<Item> take(List<Optional<Step>> steps) {
        List<Step> taken = new ArrayList<>();
        int finishedBefore = finished;
        for (Step step : steps.stream()
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .toList()) {
            left.remove();
            taken.add(step);
            if (!step.walk.isOver()) {
                unfinished = step.walk;
                break;
            }
            finished++;
        }
        atOnce = Math.clamp((long) GROWTH * (finished - finishedBefore), 1, MAX_AT_ONCE);
        return taken.stream().flatMap(Step::items);
    }

    @Override
    public boolean isOver() {
        return left.isEmpty() && (unfinished == null || unfinished.isOver());
    }
}
