package dev.gramme.runtime.settings;

import dev.gramme.testing.GeneratedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual's table of settings comes from their declarations. */
class ConfigurationPageTest {
    private static final Pattern CODE = Pattern.compile("'gramme [^']+'|--[a-z-]+|id=\\S+]|Gramme-Meta-\\*");

    @Test
    void the_page_lists_every_setting_as_declared() throws IOException {
        new GeneratedTable(
                        Path.of("docs/reference/configuration.md"), List.of("flag", "variable", "default", "meaning"))
                .assertHas(Settings.all().stream().map(ConfigurationPageTest::row));
    }

    private static List<String> row(Setting<?> setting) {
        String preset = setting.preset().isEmpty() ? "" : "`" + setting.preset() + "`";
        String meaning = CODE.matcher(setting.description())
                .replaceAll(code -> "`" + code.group().replace("'", "") + "`");
        return List.of("`" + setting.flag() + "`", "`" + setting.variable() + "`", preset, meaning);
    }
}
