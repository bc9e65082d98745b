package dev.gramme.cli.kv;

import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.RestClient;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code gramme update}: changes parts of a document in a bucket that merges them, or in a strong one. */
@Command(
        name = "update",
        mixinStandardHelpOptions = true,
        description = {
            "Change parts of a JSON document, or create it.",
            "The bucket must be strong, or have the conflict policy 'merge'. A PATH is a JSON Pointer, such as /name or /address/city. A"
                    + " VALUE is JSON if it can be read as JSON, else text. All flags can be repeated, and take effect"
                    + " together."
        },
        exitCodeList = {
            "0:updated",
            "1:a condition does not hold: nothing was changed",
            "4:failed: nothing was changed",
            "5:indeterminate: the document may have changed"
        })
public final class UpdateCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private RestClient restClient = new RestClient();

    @Mixin
    private KeyArguments key = new KeyArguments();

    @Option(names = "--set", paramLabel = "PATH=VALUE", description = "Set a field.")
    private List<String> set = List.of();

    @Option(names = "--remove", paramLabel = "PATH", description = "Remove a field.")
    private List<String> remove = List.of();

    @Option(
            names = "--increment",
            paramLabel = "PATH[=NUMBER]",
            description = "Add to a number (default: 1). It can be negative, or a fraction.")
    private List<String> increment = List.of();

    @Option(names = "--add", paramLabel = "PATH=VALUE", description = "Add an element to a set.")
    private List<String> add = List.of();

    @Option(
            names = "--append",
            paramLabel = "PATH=VALUE",
            description = "Append an element to a list, which keeps order and repeats.")
    private List<String> append = List.of();

    @Option(names = "--discard", paramLabel = "PATH=VALUE", description = "Take an element out of a set or list.")
    private List<String> discard = List.of();

    @Option(
            names = "--if",
            paramLabel = "CONDITION",
            description =
                    "Change the document only if a field compares so, such as '/seats>=1'. The signs are =, !=, <, <=, >"
                            + " and >=, and may have spaces around them. The path can lead into an array, as in /seats/0/state. The bucket must be strong.")
    private List<String> conditions = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "Seconds until the document expires, or 'never'. It counts only if this creates the document"
                    + " (default: set by the bucket).")
    private @Nullable String ttl;

    @Mixin
    private WriteFlags write = new WriteFlags();

    @Override
    public Integer call() {
        String change = change();
        return write.send(restClient, key, "updated", request -> {
            if (ttl != null) {
                request.header("Gramme-Ttl", ttl);
            }
            return request.header("Content-Type", "application/json")
                    .method("PATCH", HttpRequest.BodyPublishers.ofString(change));
        });
    }

    private String change() {
        DocumentChange change = new DocumentChange();
        try {
            set.forEach(each -> change.set(each));
            remove.forEach(change::remove);
            increment.forEach(change::increment);
            add.forEach(each -> change.element("add", each));
            append.forEach(each -> change.element("append", each));
            discard.forEach(each -> change.element("discard", each));
            conditions.forEach(change::condition);
            return change.toJson();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
