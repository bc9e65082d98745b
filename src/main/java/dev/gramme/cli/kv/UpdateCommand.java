package dev.gramme.cli.kv;

import dev.gramme.cli.KeyArguments;
import java.net.http.HttpRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gramme update}: changes parts of a JSON document with a PATCH, whose body {@link DocumentChange} builds. */
@Command(
        name = "update",
        description = {
            "Change parts of a JSON document, or create it.",
            "The bucket must be strong, or have the conflict policy 'merge'. A PATH is a JSON Pointer, such as /name or"
                    + " /address/city. A VALUE is parsed as JSON if possible, and is otherwise a string. All flags can"
                    + " be repeated, and take effect together."
        },
        exitCodeList = {
            "0:updated",
            "1:a condition failed: nothing was changed",
            "4:failed: nothing was changed",
            "5:indeterminate: the document may have changed"
        })
public final class UpdateCommand extends WriteCommand {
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
            description = "Append an element to a list, which keeps order and duplicates.")
    private List<String> append = List.of();

    @Option(names = "--discard", paramLabel = "PATH=VALUE", description = "Remove an element from a set or list.")
    private List<String> discard = List.of();

    @Option(
            names = "--if",
            paramLabel = "CONDITION",
            description = "Change the document only if this condition holds, such as '/seats>=1'. The operators are =,"
                    + " !=, <, <=, > and >=, and may have spaces around them. The path can index into an array, as in"
                    + " /seats/0/state. The bucket must be strong.")
    private List<String> conditions = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "Seconds until the document expires, or 'never'. Applies only if this command creates the"
                    + " document (default: set by the bucket).")
    private @Nullable String ttl;

    @Override
    public Integer call() {
        String change = change();
        return send(key, "updated", request -> {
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
            throw usageError(String.valueOf(e.getMessage()));
        }
    }
}
