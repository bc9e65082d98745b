package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedViewTest {
    private static final Bytes KEY = Bytes.utf8("ann");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void windows_page_through_more_items_than_fit_in_memory(boolean backwards) {
        List<Bytes> sorted = IntStream.range(100, 200)
                .mapToObj(number -> Bytes.utf8("p" + number))
                .toList();
        List<Bytes> stored = new ArrayList<>(sorted);
        Collections.shuffle(stored, new Random(1));
        KeyRange range = KeyRange.ofRecords("b", KEY, Bytes.EMPTY, null, backwards);
        List<Bytes> listed = new ArrayList<>();
        for (int windows = 0; windows < 5; windows++) {
            SortedView view = new SortedView(range, 4_000);
            stored.forEach(position -> view.put(new SortedView.Row(position, position, 1)));
            assertThat(view.sizeBytes()).isLessThan(6_000);
            while (listed.size() < sorted.size()
                    && view.page(new ListRequest.Sorted(1, 0, 0, range, 4, "price", true))
                            instanceof ListReply.Sorted page) {
                listed.addAll(page.positions());
                assertThat(page.hasMore()).isEqualTo(listed.size() < sorted.size());
                assertThat(page.digest()).isZero();
                range = range.behind(new FullName(KEY, listed.getLast()));
            }
        }

        assertThat(listed).isEqualTo(backwards ? sorted.reversed() : sorted);
    }
}
