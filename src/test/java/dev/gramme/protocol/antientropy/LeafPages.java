package dev.gramme.protocol.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** One leaf of two owners, compared in pages of any size. */
public record LeafPages(TwoOwners.Owner a, TwoOwners.Owner b, int partition, int leaf) {
    public void assertSameWhateverThePages(Random random) {
        LeafComparison inOnePage = compare(null, 1_000, 1_000);
        for (int i = 0; i < 200; i++) {
            List<LeafComparison.Differing> differing = new ArrayList<>();
            List<Key> missingThere = new ArrayList<>();
            int compared = 0;
            Key after = null;
            do {
                LeafComparison part = compare(after, 1 + random.nextInt(7), 1 + random.nextInt(7));
                differing.addAll(part.differing());
                missingThere.addAll(part.missingThere());
                compared += part.compared();
                after = part.until();
            } while (after != null);
            assertEquals(inOnePage.differing(), differing);
            assertEquals(inOnePage.missingThere(), missingThere);
            assertEquals(inOnePage.compared(), compared);
        }
    }

    private LeafComparison compare(@Nullable Key after, int ours, int theirs) {
        return LeafComparison.of(a.keys(partition, leaf, after, ours), b.keys(partition, leaf, after, theirs));
    }
}
