package dev.gramme.cli;

import dev.gramme.model.access.SecretText;
import dev.gramme.runtime.security.SecretFiles;
import dev.gramme.runtime.settings.LocalPath;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.UnusableSettingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads the secret of the user's access key from {@code --key} or {@code GRAMME_KEY}, for the {@code Authorization}
 * header of {@link RestClient}. A user may pass the secret itself where a file name belongs, so error messages never
 * repeat a text that could be a secret.
 */
final class OwnSecret {
    private static final String REMEDY =
            "Write the secret into a file that only you can read, or into the variable GRAMME_KEY";

    private OwnSecret() {}

    /**
     * Reads the file that {@code --key} names.
     *
     * @throws UnusableSettingException if it can't be read, or if {@code named} is a secret itself
     */
    static String ofFlag(String named) {
        try {
            LocalPath.require(named);
        } catch (IllegalArgumentException e) {
            throw new UnusableSettingException("--key " + e.getMessage());
        }
        Path file = file(named);
        if (file != null && Files.exists(file)) {
            return read(file);
        }
        throw new UnusableSettingException(
                mayBeSecret(named)
                        ? "--key takes a file, because other users of this machine can see the command line. " + REMEDY
                        : "there is no key file " + named);
    }

    /** Reads the variable {@code GRAMME_KEY}, which holds the name of a file, or the secret itself. */
    static String ofVariable(String value) {
        Path file = file(value);
        if (file != null && Files.exists(file)) {
            return read(file);
        }
        if (mayBeSecret(value)) {
            return value;
        }
        throw new UnusableSettingException(
                "the variable GRAMME_KEY is neither an existing file nor a secret, which has at least "
                        + SecretText.MIN_CHARACTERS + " characters");
    }

    private static String read(Path file) {
        try {
            String secret = SecretFiles.read(file);
            if (SecretFiles.isPublic(file)) {
                System.err.println("gramme: every user of this machine can read the secret in " + file
                        + ". To fix this, run: chmod o-r " + file);
            }
            return secret;
        } catch (IOException e) {
            throw new UnusableSettingException(String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable Path file(String name) {
        try {
            return Path.of(name);
        } catch (InvalidPathException e) {
            return null;
        }
    }

    /**
     * Whether a text is a secret that Gramme has generated, or could be one that an operator has chosen. A text with a
     * dot, or a path in an existing directory, is taken for a file name instead.
     */
    static boolean mayBeSecret(String text) {
        if (SecretText.isSecret(text)) {
            return true;
        }
        Path file = file(text);
        Path parent = file == null ? null : file.getParent();
        return text.length() >= SecretText.MIN_CHARACTERS
                && text.chars().allMatch(c -> c > ' ' && c < 0x7F)
                && !text.contains(".")
                && (parent == null || !Files.isDirectory(parent));
    }
}
