package dev.gramme.cli.server;

import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.Setting;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Refuses a value that has the syntax of another file format in it. Neither a settings file nor the environment files
 * of systemd and Docker have comments behind a value, so the comment would become part of a directory's name.
 * Removing it would be no safer, because an earlier version may have created that directory.
 */
final class SettingsSyntax {
    private record Mistake(String pattern, String advice) {}

    private static final List<Mistake> MISTAKES = List.of(
            new Mistake("(^|\\h)[#;!]|\\h//", "Put a comment on a line of its own"),
            new Mistake("^[\"'\\p{Pi}]", "Leave out the quotes"),
            new Mistake("^=", "Write a single = between the name and the value"),
            new Mistake(";$", "Leave out the semicolon"),
            new Mistake("^\\h|\\h$|\\p{Cf}", "Remove the invisible character, such as a no-break space"));

    private SettingsSyntax() {}

    /** Returns the value unchanged, or throws an {@link IllegalArgumentException} that shows it. */
    static Given refuse(Setting<?> setting, Given given) {
        for (Mistake mistake : MISTAKES) {
            if (Pattern.compile(mistake.pattern()).matcher(given.text()).find()) {
                throw new IllegalArgumentException(
                        "The value of " + setting.name() + " would be '" + given.text() + "' (" + given.from() + "). "
                                + mistake.advice() + ". If all of that is the value, pass it with " + setting.flag());
            }
        }
        return given;
    }
}
