package dev.gramme.http.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExporterSettingsTest {
    @Test
    void the_standard_variables_are_decoded_and_the_more_specific_source_wins() {
        Map<String, String> environment = Map.of(
                "OTEL_EXPORTER_OTLP_HEADERS", "Authorization=Basic%20Y+Q==, a=1,b=1,",
                "OTEL_EXPORTER_OTLP_TRACES_HEADERS", "A=2%2C5%,b=2");
        assertThat(ExporterSettings.headers(List.of("b=%33"), environment))
                .isEqualTo(Map.of("Authorization", "Basic Y+Q==", "a", "2,5%", "b", "%33"));
    }

    @Test
    void a_header_with_a_colon_is_refused_without_showing_it() {
        assertThatThrownBy(() -> ExporterSettings.headers(
                        List.of(), Map.of("OTEL_EXPORTER_OTLP_HEADERS", "Authorization: Basic YQ==")))
                .hasMessage("OTEL_EXPORTER_OTLP_HEADERS must be NAME=VALUE, separated by commas");
    }

    @Test
    void settings_without_effect_are_recognised() {
        assertThat(List.of(
                        "OTEL_EXPORTER_OTLP_CERTIFICATE", "OTEL_SDK_DISABLED", "quarkus.otel.exporter.otlp.protocol"))
                .allMatch(ExporterSettings::isIgnored);
        assertThat(List.of(
                        "OTEL_EXPORTER_OTLP_HEADERS",
                        "QUARKUS_OTEL_EXPORTER_OTLP_TRUST_CERT_CERTS",
                        "otel.sdk.disabled"))
                .noneMatch(ExporterSettings::isIgnored);
    }
}
