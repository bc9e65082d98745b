package dev.gramme.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Gramme;
import io.quarkus.test.QuarkusUnitTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MissingUrlsTest {
    @RegisterExtension
    static final QuarkusUnitTest APPLICATION = new QuarkusUnitTest()
            .withEmptyApplication()
            .overrideConfigKey("quarkus.gramme.devservices.enabled", "false")
            .assertException(failure -> assertThat(failure).hasStackTraceContaining("Set quarkus.gramme.urls"));

    @Inject
    Gramme gramme;

    @Test
    void an_injected_client_without_urls_fails_the_start() {
        throw new AssertionError("the application has started");
    }
}
