package dev.gramme.model.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ResentWritesTest {
    private final Random random = new Random(1);

    private ResentWrites any() {
        return ResentWrites.of(random.ints(random.nextInt(50), 1, 60)
                .mapToObj(n -> new ResentWrites.Entry(
                        new ReplacedWrite(n % 20, n / 2, new Dot(1, n), 0), random.nextBoolean())));
    }

    @Test
    void the_union_depends_neither_on_order_nor_on_repetition() {
        for (int i = 0; i < 300; i++) {
            ResentWrites a = any();
            ResentWrites b = any();
            ResentWrites c = any();

            assertThat(a.union(b).union(c)).isEqualTo(c.union(b).union(a).union(b));
            assertThat(a.union(b).entries()).hasSizeLessThanOrEqualTo(ResentWrites.MAX_RESENT);
        }
    }
}
