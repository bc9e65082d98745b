package dev.gramme.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.BindException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenFailureTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Port already bound: 8080: Cannot assign requested address | --http is not one of this machine's
            Permission denied                                         | Choose one above 1023 with --http
            Address already in use                                    | Choose another port with --http
            """)
    void the_remedy_follows_from_the_message_of_the_system(String message, String remedy) {
        Exception failure = new IllegalStateException("can't listen", new BindException(message));

        assertThat(ListenFailure.remedy(failure, Settings.HTTP)).contains(remedy);
    }
}
