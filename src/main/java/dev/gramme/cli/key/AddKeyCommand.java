package dev.gramme.cli.key;

import dev.gramme.api.access.AccessKeyRequest;
import dev.gramme.api.access.NewKeySecret;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.RestClient;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme key add}: makes a key. */
@Command(
        name = "add",
        mixinStandardHelpOptions = true,
        description = "Make a key, and show its secret once. All nodes know the key within seconds.",
        exitCodeList = {"0:made", "4:failed: there is no new key, or its secret was lost, as the last message says"})
final class AddKeyCommand implements Callable<Integer> {
    @Mixin
    private RestClient restClient = new RestClient();

    @Parameters(index = "0", paramLabel = "NAME", description = "The key's name, which lists and logs show.")
    private String name = "";

    @Option(
            names = "--right",
            paramLabel = "RIGHT",
            split = " *, *",
            splitSynopsisLabel = ",",
            required = true,
            description =
                    "What the key allows: read, write, admin or metrics, or several of them, separated by commas.")
    private List<String> rights = List.of();

    @Option(
            names = "--bucket",
            paramLabel = "BUCKET",
            split = " *, *",
            splitSynopsisLabel = ",",
            required = true,
            description = "Where: buckets, separated by commas. 'team-*' stands for all that begin so, '*' for all, and"
                    + " 'carts/alice-*' for the keys in carts that begin with alice-.")
    private List<String> buckets = List.of();

    @Option(names = "--ends", paramLabel = "DATE", description = "The last day of the key (UTC), such as 2030-12-31.")
    private @Nullable LocalDate ends;

    @Option(
            names = "--requests-per-second",
            paramLabel = "N",
            description = "The most requests that each node takes from the key's holder in a second.")
    private int requestsPerSecond;

    @Option(
            names = "--bytes-per-second",
            paramLabel = "N",
            description = "The most bytes that each node exchanges with the key's holder in a second.")
    private long bytesPerSecond;

    @Option(
            names = "--certificate",
            paramLabel = "NAME",
            description = "Make no secret. The key belongs to the client whose certificate has this common name, or the"
                    + " alternative name dns:NAME, uri:NAME or email:NAME.")
    private @Nullable String certificate;

    @Option(
            names = "--dynamodb",
            description =
                    "Also make a secret that signs requests to DynamoDB's API, with NAME as the access key id. Nodes keep this one in plain text.")
    private boolean dynamodb;

    @Mixin
    private NewSecret newSecret = new NewSecret();

    @Override
    public Integer call() throws IOException {
        if (certificate == null) {
            newSecret.check();
        } else {
            newSecret.refuse();
        }
        String end = ends == null
                ? null
                : ends.plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC).toString();
        AccessKeyRequest.Add body = new AccessKeyRequest.Add(
                name, rights, buckets, end, requestsPerSecond, bytesPerSecond, certificate, dynamodb);
        NewKeySecret made = restClient.post(KeyGroup.PATH, body, NewKeySecret.class);
        if (certificate != null) {
            newSecret.omit("made the key " + name + " for the certificate of " + certificate);
            return ExitStatus.OK;
        }
        newSecret.hand(made, name, "made the key " + name);
        return ExitStatus.OK;
    }
}
