package dev.gramme.model.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CatalogueTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private String name() {
        return Integer.toString(random.nextInt(200), 4);
    }

    @Test
    void it_answers_as_a_tree_map_does_and_earlier_versions_stay_as_they_were() {
        SortedMap<String, BucketProperties> expected = new TreeMap<>();
        Catalogue catalogue = Catalogue.EMPTY;
        for (int step = 1; step <= 600; step++) {
            Catalogue before = catalogue;
            List<BucketProperties> valuesBefore = List.copyOf(expected.values());
            BucketProperties bucket = BucketProperties.defaults(name(), 3).at(step);
            bucket = random.nextBoolean() ? bucket.retired() : bucket;
            String removed = name();
            expected.remove(removed);
            expected.put(bucket.bucket(), bucket);
            catalogue = catalogue.without(removed).with(bucket);

            String other = name();
            assertThat(List.copyOf(before.values())).isEqualTo(valuesBefore);
            assertThat(catalogue).isEqualTo(expected).hasSameSizeAs(expected);
            assertThat(catalogue.get(other)).isEqualTo(expected.get(other));
            assertThat(catalogue.subMap(other, other + "3")).isEqualTo(expected.subMap(other, other + "3"));
            assertThat(List.of(catalogue.firstKey(), catalogue.lastKey()))
                    .containsExactly(expected.firstKey(), expected.lastKey());
            assertThat(catalogue.list(Catalogue.Kind.USED, other, 3))
                    .isEqualTo(expected.values().stream()
                            .filter(each -> each.bucket().startsWith(other) && !each.isRetired())
                            .limit(3)
                            .toList());
            assertThat(catalogue.hasAny(Catalogue.Kind.TO_EMPTY))
                    .isEqualTo(expected.values().stream().anyMatch(BucketProperties::isRetired));
        }
    }

    @Test
    void the_changes_since_an_earlier_catalogue_are_those_that_were_made() {
        Random random = new Random(1);
        Catalogue now = Catalogue.EMPTY;
        for (int round = 0; round < 300; round++) {
            Catalogue earlier = now;
            for (int left = random.nextInt(12); left > 0; left--) {
                String name = "b" + random.nextInt(200);
                now = random.nextInt(3) == 0 ? now.without(name) : now.with(BucketProperties.defaults(name, 3));
            }
            Catalogue later = now;
            List<String> changed = IntStream.range(0, 200)
                    .mapToObj(i -> "b" + i)
                    .filter(name -> earlier.get(name) != later.get(name))
                    .sorted()
                    .toList();

            assertThat(later.changesSince(earlier)).isEqualTo(changed);
            assertThat(earlier.changesSince(later)).isEqualTo(changed);
        }
    }
}
