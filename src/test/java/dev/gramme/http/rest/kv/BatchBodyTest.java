package dev.gramme.http.rest.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.http.ProblemException;
import dev.gramme.model.version.Bytes;
import org.junit.jupiter.api.Test;

class BatchBodyTest {
    @Test
    void numbers_in_json_values_keep_all_their_digits() {
        String value = "{\"price\":1.10,\"large\":12345678901234567890.123456789}";
        for (String form : new String[] {"%s", "[%s]"}) {
            String put = "{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"k\",\"json\":" + value + "}";
            BatchBody body = BatchBody.parse(Bytes.utf8(form.formatted(put)));
            assertEquals(
                    value,
                    BatchOperation.parse(body.operations().getFirst(), null, "", new FixedBuckets(3, 8), 100, null)
                            .value()
                            .text());
        }
    }

    @Test
    void what_is_no_object_is_refused() {
        for (String body : new String[] {"null", "[null]", "7", "{} {}", ""}) {
            assertThrows(ProblemException.class, () -> BatchBody.parse(Bytes.utf8(body)), body);
        }
    }

    @Test
    void a_byte_order_mark_does_not_matter() {
        String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"k\"}";
        assertEquals(
                1,
                BatchBody.parse(Bytes.utf8("\ufeff[" + get + "]")).operations().size());
        assertEquals(
                2,
                BatchBody.parse(Bytes.utf8("\ufeff" + get + "\r\n" + get))
                        .operations()
                        .size());
    }

    @Test
    void lines_that_curl_has_joined_are_refused_with_the_flag_to_use() {
        ProblemException refused = assertThrows(
                ProblemException.class, () -> BatchBody.parse(Bytes.utf8("{\"op\":\"get\"}{\"op\":\"get\"}")));
        assertEquals(
                "line 1 is not a single JSON object. Did curl join the lines of a file? Its -d does: use --data-binary"
                        + " @FILE",
                refused.problem().detail());
    }
}
