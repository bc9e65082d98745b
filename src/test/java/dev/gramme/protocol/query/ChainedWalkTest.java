package dev.gramme.protocol.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.listing.Readings;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.protocol.paging.ReadFailedException;
import dev.gramme.protocol.paging.Reading;
import io.smallrye.mutiny.Uni;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChainedWalkTest {
    private final Readings readings = new Readings(
            get -> Uni.createFrom().nothing(), list -> Uni.createFrom().nothing());

    @Test
    void fifty_keys_are_read_in_three_steps() {
        Walk all = new ChainedWalk(Collections.nCopies(50, walkOf(Stream::empty)));

        for (int step = 0; step < 3; step++) {
            assertThat(step(all)).isEmpty();
        }

        assertThat(all.isOver()).isTrue();
    }

    @Test
    void a_failed_walk_holds_back_the_later_ones_and_is_reported_when_it_is_the_first() {
        Supplier<Walk> found = walkOf(() -> Stream.of(ItemWrites.KEY));
        Supplier<Walk> failing = walkOf(() -> {
            throw new ReadFailedException(Failure.UNAVAILABLE, "no owner");
        });
        Walk all = new ChainedWalk(List.of(found, failing, found));

        assertThat(step(all)).hasSize(1);
        assertThatThrownBy(() -> step(all)).hasMessage("no owner");
    }

    private List<Item> step(Walk walk) {
        return readings.run(walk.next(ItemPage.MAX_STEP, Reservation.UNCOUNTED))
                .await()
                .indefinitely()
                .toList();
    }

    private static Supplier<Walk> walkOf(Supplier<Stream<Item>> items) {
        return () -> new Walk() {
            @Override
            public Reading<Stream<Item>> next(int wanted, Reservation memory) {
                return Reading.of(items).map(Supplier::get);
            }

            @Override
            public boolean isOver() {
                return true;
            }
        };
    }
}
