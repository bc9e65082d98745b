package dev.gramme.cli.key;

import dev.gramme.api.access.NewKeySecret;
import dev.gramme.cli.Output;
import dev.gramme.tools.NewFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The picocli mixin with which {@code key init}, {@code add} and {@code rotate} hand a new secret to the user: on
 * standard output, or with {@code --out} in a file that nobody else can read. Nodes store only a hash of the secret, so
 * this is the only chance to get it.
 */
final class NewSecret {
    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the secret to a new file that only you can read, instead of printing it. Pass the file"
                    + " to --key.")
    private @Nullable Path out;

    @Mixin
    private Output output = new Output();

    /**
     * Fails before a secret is made that could not be written.
     *
     * @throws IOException if the file exists, or can't be created
     */
    void checkOutFile() throws IOException {
        if (out != null && Files.exists(out)) {
            throw new IOException(out + " already exists: choose another file for --out");
        }
        Path directory = out == null ? null : out.toAbsolutePath().getParent();
        if (directory != null && !Files.isWritable(directory)) {
            throw new IOException("no file can be written to " + directory + ": choose another one for --out");
        }
    }

    /** Fails if the user has named a file for the secret of a key that gets none. */
    void refuseOutFile() throws IOException {
        if (out != null) {
            throw new IOException("a key for a certificate has no secret: leave out --out");
        }
    }

    /** Tells the user about a key without a secret. */
    void reportWithoutSecret(String about) {
        System.err.println(about);
        output.print(new NewKeySecret(null, null, null));
    }

    /**
     * The secret is the first line of the standard output, so that a script can take it from there. The variables for
     * DynamoDB's API follow, also if the secret goes to a file.
     *
     * @param about says what the secret is for
     */
    void handOver(NewKeySecret made, String name, String about) throws IOException {
        String secret = Objects.requireNonNullElse(made.secret(), "");
        String forSigning = made.dynamodbSecret() == null
                ? ""
                : "AWS_ACCESS_KEY_ID=" + name + "\nAWS_SECRET_ACCESS_KEY=" + made.dynamodbSecret() + "\n";
        if (out == null) {
            System.err.println(about + ". This is its secret, which is shown only now:");
            output.print(made, secret + "\n" + forSigning);
            if (System.out.checkError()) {
                throw new IOException(
                        "the secret could not be written, so nobody has it. If 'gramme key list' shows the"
                                + " key, give it another secret with 'gramme key rotate'");
            }
            return;
        }
        NewFile.write(
                NewFile.create(out, NewFile.permissions(out, "rw-------")), secret + "\n", StandardCharsets.US_ASCII);
        System.err.println(about + ". Its secret is in " + out);
        output.print(new NewKeySecret(null, out.toString(), made.dynamodbSecret()), forSigning);
    }
}
