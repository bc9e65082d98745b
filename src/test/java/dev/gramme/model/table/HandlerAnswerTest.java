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
        1 | 200 | {"BatchItemFailures":[{"ItemIdentifier":"b"}]}
        1 | 200 | {"batch_item_failures":[{"item_identifier":"c"},{"item_identifier":"b"}]}
        1 | 200 | {"batchItemFailure":[{"itemIdentifier":"b"}]}
        1 | 200 | {"batchItemFailures":[],"BatchItemFailures":[{"ItemIdentifier":"b"}]}
        1 | 200 | "{\\"batchItemFailures\\":[{\\"itemIdentifier\\":\\"b\\"}]}"
        1 | 200 | {"statusCode":200,"body":"{\\"batchItemFailures\\":[{\\"itemIdentifier\\":\\"b\\"}]}"}
        0 | 200 | {"batchItemFailures":[{"itemIdentifier":""}]}
        0 | 200 | {"batchItemFailures":[{"itemIdentifier":null}]}
        0 | 200 | [{"itemIdentifier":"b"}]
        0 | 200 | [{"batchItemFailures":[{"itemIdentifier":"b"}]}]
        3 | 200 | [{"key":"a","json":{"item_identifier":7,"log":"Task timed out"}}]
        0 | 200 | {"batchIt
        0 | 200 | {"ErrorType":"KeyError"}
        3 | 200 | {"Success":true,"ErrorMessage":""}
        3 | 200 | {not: json}
        0 | 200 | 2026-03-01T12:00:00Z Task timed out after 3.00 seconds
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        REFUSED     | 200 | {"errorType":"KeyError"}
        REFUSED     | 413 | ''
        REFUSED     | 500 | ''
        REFUSED     | 502 | {"errorType":"Runtime.ExitError"}
        UNCLEAR     | 502 | <html>Bad Gateway</html>
        UNCLEAR     | 200 | {"batchIt
        UNAVAILABLE | 502 | {"errorType":"Runtime.ImportModuleError"}
        UNAVAILABLE | 401 | ''
        UNAVAILABLE | 404 | ''
        UNAVAILABLE | 429 | ''
        UNAVAILABLE | 503 | ''
        """)
    void an_outage_is_no_refusal(HandlerAnswer.Failure failure, int status, String body) {
        assertThat(new HandlerAnswer(status, false, Bytes.utf8(body)).failure()).isEqualTo(failure);
    }
}
