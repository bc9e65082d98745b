package dev.gramme.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.storage.settings.Durability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parses valid and invalid values of settings. */
class NodeConfigTest {
    private static NodeConfig with(Setting<?> given, String text) {
        return new NodeConfig(setting -> setting == given ? Given.of(text, "a test") : Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"90, 90", "90s, 90", "2m, 120", "24h, 86400", "7d, 604800", "1h30m, 5400", "PT5M, 300"})
    void a_time_has_a_unit_or_is_in_seconds(String text, long seconds) {
        assertThat(with(Settings.HINT_AGE, text).get(Settings.HINT_AGE)).isEqualTo(Duration.ofSeconds(seconds));
    }

    @Test
    void settings_in_milliseconds_and_mebibytes_keep_these_units() {
        assertThat(with(Settings.DRAIN_TIMEOUT, "500").get(Settings.DRAIN_TIMEOUT))
                .isEqualTo(Duration.ofMillis(500));
        assertThat(with(Settings.HINT_MEBIBYTES, "3")
                        .get(Settings.HINT_MEBIBYTES)
                        .asLongValue())
                .isEqualTo(3 << 20);
        assertThat(with(Settings.HINT_MEBIBYTES, "2g")
                        .get(Settings.HINT_MEBIBYTES)
                        .asLongValue())
                .isEqualTo(2L << 30);
        assertThat(with(Settings.HINT_MEBIBYTES, "3").describe(Settings.HINT_MEBIBYTES))
                .isEqualTo(new Given("3m", "a test"));
    }

    @ParameterizedTest
    @CsvSource({"1s, 7d", "60h, 7d", "61h, 170h", "10d, 22d", "0, 0s"})
    void the_default_deadline_of_erasure_follows_the_age_of_tombstones(String collectAfter, String eraseAfter) {
        NodeConfig config = with(Settings.COLLECT_AFTER, collectAfter);

        assertThat(config.describe(Settings.ERASE_AFTER).text()).isEqualTo(eraseAfter);
        assertThat(config.get(Settings.ERASE_AFTER))
                .isEqualTo(erasing(collectAfter, eraseAfter).get(Settings.ERASE_AFTER));
    }

    @Test
    void a_deadline_of_erasure_that_can_not_be_kept_is_refused() {
        assertThat(erasing("1d", "4d").get(Settings.ERASE_AFTER)).hasDays(4);
        assertThat(erasing("1d", "0").get(Settings.ERASE_AFTER)).isZero();
        assertThatThrownBy(() -> erasing("1d", "95h"))
                .hasMessage(
                        "--erase-after 95h (a test) can't be kept: tombstones stay for --collect-after 1d, and the"
                                + " events of change streams a day longer. Set it to 4d or more, and run 'gramme erase' to erase sooner");
        assertThatThrownBy(() -> erasing("0", "7d")).hasMessageContaining("--collect-after 0 keeps the names");
    }

    private static NodeConfig erasing(String collectAfter, String eraseAfter) {
        Map<Setting<?>, String> texts = Map.of(Settings.COLLECT_AFTER, collectAfter, Settings.ERASE_AFTER, eraseAfter);
        return new NodeConfig(setting -> Given.of(texts.get(setting), "a test"));
    }

    @Test
    void a_choice_is_read_in_any_case() {
        assertThat(with(Settings.DURABILITY, "Interval").get(Settings.DURABILITY))
                .isEqualTo(Durability.INTERVAL);
    }

    @Test
    void an_identity_provider_is_asked_by_https_unless_it_is_on_this_machine() {
        for (String good : List.of("https://login.example.net/realms/shop", "http://127.0.0.1:8180/realms/shop")) {
            assertThat(with(Settings.OIDC_ISSUER, good).get(Settings.OIDC_ISSUER))
                    .contains(good);
        }
        for (String bad :
                List.of("http://login.example.net", "login.example.net", "https:/x", "ftp://localhost", "%")) {
            assertThatThrownBy(() -> with(Settings.OIDC_ISSUER, bad))
                    .as(bad)
                    .hasMessageContaining("--oidc-issuer must be an https address");
        }
    }

    @Test
    void a_blank_value_leaves_the_default() {
        assertThat(with(Settings.CLUSTER, " ").get(Settings.CLUSTER)).isEqualTo("gramme");
        assertThat(with(Settings.WEIGHT, "").get(Settings.WEIGHT)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "hint-age; soon; a time from 1s to 366d",
                "hint-age; 0; a time from 1s to 366d",
                "hint-age; 99999999999999999999d; a time from 1s to 366d",
                "drain-timeout; 601000; a time from 0s to 10m",
                "hint-mebibytes; 1 GB; a size from 1m",
                "partitions; 0; a number from 1 to 65536",
                "replicas; three; a number from 1 to 16",
                "weight; 1001; a number from 1 to 1000",
                "durability; fast; sync or interval",
                "background-pace; fast; adaptive or unlimited",
                "node-id; a b; 1 to 64 letters",
                "http; 8080; host:port",
                "http; ::1:80; [host]:port",
                "http; localhost:65536; 65535"
            })
    void an_invalid_value_is_refused_with_its_source_and_the_valid_ones(String name, String text, String valid) {
        Setting<?> setting = Settings.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        assertThatThrownBy(() -> with(setting, text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("--" + name + " must be ")
                .hasMessageContaining(valid)
                .hasMessageEndingWith("not '" + text + "' (a test)");
    }
}
