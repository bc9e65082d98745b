package dev.gramme.model.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RequestOptionsTest {
    @Test
    void a_later_step_has_only_the_rest_of_the_time() {
        RequestOptions options = RequestOptions.DEFAULT.withTimeoutMillis(500);
        assertEquals(200, options.after(TimeUnit.MILLISECONDS.toNanos(300)).timeoutMillis());
        assertEquals(1, options.after(TimeUnit.SECONDS.toNanos(9)).timeoutMillis());
    }
}
