package dev.gramme.model.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HandlerAnswerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        3 | 204 | ''
        3 | 200 | null
        3 | 200 | OK
        3 | 200 | {"batchItemFailures":[]}
        3 | 200 | {"batchItemFailures":null}
        1 | 200 | {"batchItemFailures":[{"itemIdentifier":"b"},{"itemIdentifier":"c"}]}
        0 | 200 | {"batchItemFailures":[{"itemIdentifier":"unknown"}]}
        0 | 200 | {"batchItemFailures":[{"id":"c"}]}
        0 | 200 | {"batchItemFailures":"c"}
        0 | 200 | {"batchItemFailures":[{"item
        0 | 200 | {"errorMessage":"division by zero","errorType":"ZeroDivisionError"}
        0 | 200 | Task timed out after 3.00 seconds
        0 | 302 | ''
        0 | 400 | ''
        """)
    void only_the_events_before_the_first_failure_are_handled(int handled, int status, String body) {
        List<String> ids = List.of("a", "b", "c");
        assertThat(new HandlerAnswer(status, false, Bytes.utf8(body)).handled(ids))
                .isEqualTo(handled);
        assertThat(new HandlerAnswer(status, true, Bytes.utf8(body)).handled(ids))
                .isZero();
    }
}
