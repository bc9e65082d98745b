package dev.gramme.cli.kv;

import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.RestClient;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code gramme delete}: deletes one key, or many in the background. */
@Command(
        name = "delete",
        mixinStandardHelpOptions = true,
        description = {
            "Delete a key, or many keys.",
            "With --context, only the versions that the context covers are deleted; without it, those that a read"
                    + " finds now.",
            "With --prefix or --all, the cluster deletes many keys in the background, and this command shows the"
                    + " progress. Values that are written after the beginning stay."
        },
        exitCodeList = {
            "0:deleted",
            "1:the context is outdated in a strong bucket; with --prefix or --all: not confirmed, or cancelled",
            "4:failed: nothing was deleted",
            "5:indeterminate: the key, or some of the keys, may have been deleted"
        })
public final class DeleteCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private RestClient restClient = new RestClient();

    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
    private String bucket = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key, any text. It is percent-encoded automatically.")
    private @Nullable String key;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Delete all keys that begin with this text.")
    private @Nullable String prefix;

    @Option(names = "--all", description = "Delete all keys of the bucket.")
    private boolean all;

    @Option(names = "--list", description = "List the deletes in the background that the cluster remembers.")
    private boolean list;

    @Option(names = "--follow", paramLabel = "ID", description = "Show the progress of a delete in the background.")
    private @Nullable String follow;

    @Option(names = "--cancel", paramLabel = "ID", description = "Cancel a delete in the background.")
    private @Nullable String cancel;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation before many keys are deleted.")
    private boolean yes;

    @Mixin
    private ContextFlag context = new ContextFlag();

    @Mixin
    private WriteFlags write = new WriteFlags();

    @Override
    public Integer call() throws IOException, InterruptedException {
        long chosen = Stream.of(key, prefix, all ? "" : null, list ? "" : null, follow, cancel)
                .filter(Objects::nonNull)
                .count();
        if (chosen != 1) {
            throw wrong("Give either a KEY, --prefix, --all, --list, --follow or --cancel.");
        }
        if (key != null) {
            KeyArguments one = new KeyArguments();
            one.bucket = bucket;
            one.key = key;
            return write.send(
                    restClient,
                    one,
                    "deleted",
                    r -> context.addTo(r).method("DELETE", HttpRequest.BodyPublishers.noBody()));
        }
        if (context.isGiven() || write.isForOneKey()) {
            throw wrong("--context, --r, --w, --timeout and --strict are for a single KEY.");
        }
        if (prefix != null && prefix.isEmpty()) {
            throw wrong("All keys begin with an empty --prefix. To delete the whole bucket, use --all.");
        }
        BulkDelete many = new BulkDelete(restClient, write.output, bucket);
        if (list) {
            return many.list();
        }
        if (follow != null) {
            return many.follow(follow);
        }
        return cancel != null ? many.cancel(cancel) : many.run(prefix, write, yes);
    }

    private ParameterException wrong(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
