package dev.gramme.cli.kv;

import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.TableFlag;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme delete}: deletes one key or record with a single request. All other forms of the command concern
 * background deletes, and go to {@link BulkDelete}.
 */
@Command(
        name = "delete",
        description = {
            "Delete a key or record, or many of them.",
            "With --context, only the versions that the context covers are deleted; without it, all current versions"
                    + " are.",
            "With --prefix or --all, the cluster deletes many keys in the background, and this command shows the"
                    + " progress. Values written after the delete has started are kept.",
            "With a KEY and --from, --to, --prefix or --all, it deletes records of that key in the same way. The value"
                    + " of KEY itself is kept."
        },
        exitCodeList = {
            "0:deleted",
            "1:the context is outdated in a strong bucket, or a background delete was not confirmed or was cancelled",
            "4:failed: nothing was deleted",
            "5:indeterminate: the key, or some of the keys, may have been deleted"
        })
public final class DeleteCommand extends WriteCommand {
    @Parameters(index = "0", paramLabel = "BUCKET", description = TableFlag.NAME_HELP)
    private String bucket = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key, any text. It is percent-encoded automatically.")
    private @Nullable String key;

    @Option(names = "--sort", paramLabel = "SORT", description = KeyArguments.SORT_HELP)
    private @Nullable String sort;

    @Mixin
    private RangeFlags range = new RangeFlags();

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Delete all keys that begin with this text, and their records; with a KEY, its records whose"
                    + " sort keys begin with it.")
    private @Nullable String prefix;

    @Option(names = "--all", description = "Delete all keys and records of the bucket; with a KEY, all its records.")
    private boolean all;

    @Option(names = "--list", description = "List the running and recent background deletes.")
    private boolean list;

    @Option(names = "--follow", paramLabel = "ID", description = "Show the progress of a background delete.")
    private @Nullable String follow;

    @Option(names = "--cancel", paramLabel = "ID", description = "Cancel a background delete.")
    private @Nullable String cancel;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation before many keys are deleted.")
    private boolean yes;

    @Mixin
    private ContextFlag context = new ContextFlag();

    @Mixin
    private TableFlag tableFlag = new TableFlag();

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean isRange = key != null && (range.hasBounds() || prefix != null || all);
        checkChoice(isRange);
        if (key != null && !isRange) {
            return deleteOne(key);
        }
        if (context.isGiven() || isForOneKey() || sort != null) {
            throw usageError(
                    "--sort, --context, --r, --w, --timeout, --strict and --quorum are for a single KEY or record.");
        }
        if (prefix != null && prefix.isEmpty()) {
            throw usageError(
                    key == null
                            ? "All keys begin with an empty --prefix. To delete the whole bucket, use --all."
                            : "All sort keys begin with an empty --prefix. To delete all records of the key, use --all.");
        }
        NamedBucket named = list || follow != null || cancel != null
                ? tableFlag.forReading(bucket, restClient)
                : beforeWriting(() -> tableFlag.forWriting(bucket, restClient, flags.clientTimeout()));
        BulkDelete many = new BulkDelete(restClient, output, this, named, yes);
        if (key != null) {
            return many.deleteRecords(key, range, prefix);
        }
        if (list) {
            return many.list();
        }
        if (follow != null) {
            return many.follow(follow);
        }
        return cancel != null ? many.cancel(cancel) : many.deleteKeys(prefix);
    }

    /** @param isRange whether the flags choose records of the key */
    private void checkChoice(boolean isRange) {
        if (key == null && (range.hasBounds() || range.sortAs.isGiven() || sort != null)) {
            throw usageError("--sort, --sort-as, --from and --to are for records. Name their KEY.");
        }
        if (isRange && all && (range.hasBounds() || prefix != null)) {
            throw usageError("Give either --all, or a range of records with --from, --to and --prefix.");
        }
        if (isRange && "".equals(key)) {
            throw usageError("The KEY is empty. Name the key whose records to delete.");
        }
        boolean deletesKeysByPrefix = prefix != null && !isRange;
        boolean deletesAllKeys = all && !isRange;
        long chosen = Stream.of(key != null, deletesKeysByPrefix, deletesAllKeys, list, follow != null, cancel != null)
                .filter(isGiven -> isGiven)
                .count();
        if (chosen != 1) {
            throw usageError("Give either a KEY, --prefix, --all, --list, --follow or --cancel.");
        }
    }

    private int deleteOne(String name) {
        KeyArguments one = new KeyArguments();
        one.bucket = bucket;
        one.key = name;
        one.tableFlag = tableFlag;
        one.sort = sort;
        one.sortAs = range.sortAs;
        return send(one, "deleted", r -> context.addTo(r).method("DELETE", HttpRequest.BodyPublishers.noBody()));
    }
}
