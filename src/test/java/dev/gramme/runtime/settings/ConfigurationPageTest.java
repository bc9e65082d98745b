package dev.gramme.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares the manual's table of settings with their declarations. With {@code -Dwrite=true} it writes the table. */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("docs/reference/configuration.md");
    private static final String HEAD = "| flag | variable | default | meaning |\n|---|---|---|---|\n";

    private static final Pattern CODE = Pattern.compile("'gramme [^']+'|--[a-z-]+|id=\\S+]|Gramme-Meta-\\*");

    @Test
    void the_page_lists_every_setting_as_declared() throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf(HEAD) + HEAD.length();
        int end = page.indexOf("\n\n", start) + 1;
        String rows = Settings.all().stream().map(ConfigurationPageTest::row).collect(Collectors.joining());
        if (Boolean.getBoolean("write")) {
            Files.writeString(PAGE, page.substring(0, start) + rows + page.substring(end));
        } else {
            assertThat(page.substring(start, end))
                    .as("run this test with -Dwrite=true to write the table")
                    .isEqualTo(rows);
        }
    }

    private static String row(Setting<?> setting) {
        String preset = setting.preset().isEmpty() ? "" : "`" + setting.preset() + "`";
        String meaning = CODE.matcher(setting.description())
                .replaceAll(code -> "`" + code.group().replace("'", "") + "`");
        return "| `" + setting.flag() + "` | `" + setting.variable() + "` | " + preset + " | " + meaning + " |\n";
    }
}
