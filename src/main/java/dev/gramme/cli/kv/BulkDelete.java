package dev.gramme.cli.kv;

import dev.gramme.api.DeleteList;
import dev.gramme.api.DeleteStatus;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.cli.OwnExecutable;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link DeleteCommand} that deletes many keys of a bucket, or many records of a key. The cluster does that
 * in the background. This class starts such a delete and polls its progress, or lists, follows or cancels one that was
 * started earlier. The operations return the command's exit status.
 */
final class BulkDelete {
    private static final int BAR_WIDTH = 30;

    private final RestClient restClient;
    private final Output output;
    private final WriteCommand write;
    private final NamedBucket named;
    private final String bucket;
    private final boolean isConfirmed;

    BulkDelete(RestClient restClient, Output output, WriteCommand write, NamedBucket named, boolean isConfirmed) {
        this.restClient = restClient;
        this.output = output;
        this.write = write;
        this.named = named;
        this.bucket = named.bucket();
        this.isConfirmed = isConfirmed;
    }

    /** @param prefix null for the whole bucket */
    int deleteKeys(@Nullable String prefix) throws IOException, InterruptedException {
        String path = "/v1/kv/" + RestPaths.encodeBucket(bucket)
                + (prefix == null
                        ? "?all=true"
                        : "?prefix="
                                + RestPaths.encode(named.prefix(prefix, false).array()));
        return run(path, "keys of " + named.text() + beginningWith(prefix));
    }

    /** Without bounds and without a prefix it deletes all records of the key. */
    int deleteRecords(String key, RangeFlags range, @Nullable String prefix) throws IOException, InterruptedException {
        StringJoiner query = new StringJoiner("&").setEmptyValue("all=true");
        range.parameters(named).forEach(query::add);
        if (prefix != null) {
            query.add("prefix=" + RestPaths.encode(named.prefix(prefix, true).array()));
        }
        String what = "records of " + named.text() + "/" + key + range.describe() + beginningWith(prefix);
        return run(RangeFlags.path(named, key) + "?" + query, what);
    }

    private static String beginningWith(@Nullable String prefix) {
        return prefix == null ? "" : " that begin with \"" + prefix + '"';
    }

    private int run(String path, String what) throws IOException, InterruptedException {
        if (!isConfirmed && !output.confirms("Delete all " + what + "?")) {
            output.remarks().println("nothing was deleted");
            return ExitStatus.NOT_COMPLETED;
        }
        AtomicReference<DeleteStatus> begun = new AtomicReference<>();
        // All attempts have the same key, so that asking the next node does not begin a second delete.
        int status = write.send(
                path,
                HttpRequest.Builder::DELETE,
                response -> begun.set(RestClient.read(response.body(), DeleteStatus.class)));
        return status == ExitStatus.OK ? untilOver(Objects.requireNonNull(begun.get())) : status;
    }

    int list() {
        DeleteList known = restClient.get("/v1/deletes/" + RestPaths.encodeBucket(bucket), DeleteList.class);
        TextTable table = new TextTable().row("ID", "STATE", "PREFIX", "DELETED", "BEGAN");
        for (DeleteStatus each : known.deletes()) {
            String prefix = isOfRecords(each)
                    ? LsCommand.text(each.key(), each.keyBase64()) + "/"
                            + RangeFlags.describe(bound(each.from()), bound(each.to()))
                    : LsCommand.text(each.prefix(), each.prefixBase64());
            table.row(id(each.link()), each.state(), prefix, each.deleted(), each.began());
        }
        output.print(known, table.toString());
        return ExitStatus.OK;
    }

    private static boolean isOfRecords(DeleteStatus status) {
        return status.key() != null || status.keyBase64() != null;
    }

    private static @Nullable String bound(@Nullable String encoded) {
        return encoded == null ? null : Printable.of(URLDecoder.decode(encoded, StandardCharsets.UTF_8));
    }

    private static String id(String link) {
        return link.substring(link.lastIndexOf('/') + 1);
    }

    int follow(String id) throws InterruptedException {
        return untilOver(restClient.get(path(id), DeleteStatus.class));
    }

    int cancel(String id) {
        DeleteStatus status = restClient.delete(path(id), DeleteStatus.class);
        output.print(status, describe(status) + "\n");
        return ExitStatus.OK;
    }

    private String path(String id) {
        return "/v1/deletes/" + RestPaths.encodeBucket(bucket) + "/" + RestPaths.encode(id);
    }

    private int untilOver(DeleteStatus first) throws InterruptedException {
        // On Ctrl-C, and if no node answers any more.
        Thread interrupted = new Thread(() -> explain(first.link()), "gramme-delete-stop");
        Runtime.getRuntime().addShutdownHook(interrupted);
        DeleteStatus status = first;
        ProgressLine line = new ProgressLine();
        while (status.state().equals("running")) {
            line.waitingFor(status.waitingFor());
            line.show(Units.bar(status.progress(), BAR_WIDTH)
                    + String.format(Locale.ROOT, " %3.0f%%  %,d deleted", 100 * status.progress(), status.deleted()));
            try {
                status = restClient.poll(first.link(), DeleteStatus.class);
            } catch (RestClient.RequestFailedException e) {
                // The delete goes on. The shutdown hook says how to follow it.
                System.err.println("gramme: " + e.getMessage());
                return ExitStatus.INDETERMINATE;
            }
        }
        Runtime.getRuntime().removeShutdownHook(interrupted);
        line.end(describe(status));
        output.print(status);
        return status.state().equals("done") ? ExitStatus.OK : ExitStatus.NOT_COMPLETED;
    }

    private String describe(DeleteStatus status) {
        boolean isOne = status.deleted() == 1;
        // A delete of keys also removes their records, and the status counts both together.
        String what =
                isOfRecords(status) ? (isOne ? "record" : "records") : (isOne ? "key or record" : "keys or records");
        String where =
                named.text() + (isOfRecords(status) ? "/" + LsCommand.text(status.key(), status.keyBase64()) : "");
        return String.format(
                Locale.ROOT,
                "%s: %,d %s of %s %s deleted",
                status.state(),
                status.deleted(),
                what,
                where,
                isOne ? "was" : "were");
    }

    private void explain(String link) {
        String command = OwnExecutable.launcher() + " delete " + bucket;
        System.err.println("\nThe delete continues in the background.\nTo see its progress: " + command + " --follow "
                + id(link) + "\nTo cancel it: " + command + " --cancel " + id(link));
    }
}
