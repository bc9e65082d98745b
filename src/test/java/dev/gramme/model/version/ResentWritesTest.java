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

    /** Otherwise a late duplicate would act again once the key has forgotten its recent writes. */
    @Test
    void a_write_is_remembered_as_resent_whether_or_not_it_was_replaced() {
        VersionSet written = withWrite(VersionSet.EMPTY, 1);
        VersionSet replaced = withWrite(written, 2);

        assertThat(written.rememberingResent(Bytes.utf8("key1")).hasResentWrites())
                .isTrue();
        assertThat(replaced.rememberingResent(Bytes.utf8("key1")).hasResentWrites())
                .isTrue();
        assertThat(replaced.rememberingResent(Bytes.utf8("unknown"))).isEqualTo(replaced);
    }

    @Test
    void indexes_and_streams_hear_of_a_new_version_but_not_of_a_resent_plain_write() {
        VersionSet written = withWrite(VersionSet.EMPTY, 1);

        assertThat(withWrite(written, 2).mayReadDifferentlyFrom(written)).isTrue();
        assertThat(written.rememberingResent(Bytes.utf8("key1")).mayReadDifferentlyFrom(written))
                .isFalse();
    }

    private static VersionSet withWrite(VersionSet state, int number) {
        Content content = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(Bytes.utf8("key" + number));
        return state.put(state.context(), new Version(new Dot(1, number), number, content));
    }
}
