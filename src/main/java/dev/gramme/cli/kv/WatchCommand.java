package dev.gramme.cli.kv;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import dev.gramme.cli.TableFlag;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.watch.IncompleteAnswerException;
import dev.gramme.protocol.watch.ShardReader;
import dev.gramme.protocol.watch.StreamApi;
import dev.gramme.protocol.watch.Watcher;
import dev.gramme.protocol.watch.Watcher.Outcome;
import dev.gramme.tools.rest.LeasedPosition;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme watch}: delivers the change stream of a bucket or table. It finds the first position of each shard,
 * gives a {@link Watcher} a place to save them ({@link PositionFile}, {@link LeasedPosition}), and puts its outcome
 * into words.
 */
@Command(
        name = "watch",
        description = {
            "Print the changes of a bucket or table as JSON lines, or pass them to a command or URL.",
            "The bucket needs a change stream: see 'gramme bucket set --changes'. While no node answers, the command"
                    + " waits."
        },
        exitCodeList = {
            "0:--count changes were printed, or the output was closed",
            "4:the bucket has no stream, the stream has ended or no longer has the position, no node answered at"
                    + " the start, the output can't be written, the --exec command or the --post handler failed,"
                    + " or another copy has taken over"
        })
public final class WatchCommand extends Subcommand {
    private static final String POSITIONS = "gramme-watches";

    @Mixin
    private ConnectionFlags connectionFlags = new ConnectionFlags();

    private final RestClient restClient = connectionFlags.newClient();

    @Parameters(index = "0", paramLabel = "BUCKET", description = TableFlag.NAME_HELP)
    private String bucket = "";

    /** The last one counts, so that the flags which an error suggests can be appended to any command. */
    @Option(
            names = "--after",
            paramLabel = "POSITION",
            description = "Where to begin: now (the default), start for the changes of the last day, or the position"
                    + " of an event. With several shards, one position for each, separated by commas.")
    private List<String> givenAfter = new ArrayList<>();

    @Option(
            names = "--resume",
            paramLabel = "FILE",
            description = "Save the position in this file, and resume from it if the file exists. After a crash, the"
                    + " last events may be printed again. An event counts once it is printed, so a failing reader of a pipe"
                    + " loses events: use --exec instead.")
    private @Nullable Path resume;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "Run this shell command for each event, with its JSON line on standard input. The position"
                    + " is saved only after the command has succeeded. If it fails, watch stops.")
    private @Nullable String command;

    @Option(names = "--count", paramLabel = "NUMBER", description = "Exit after this many changes.")
    private long count = Long.MAX_VALUE;

    @Mixin
    private TableFlag tableFlag = new TableFlag();

    @Mixin
    private PostFlags post = new PostFlags();

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Save the position in the cluster under this name. Of the commands with one name, one delivers"
                            + " and the others stand by. With --post and without --resume, the URL determines the default.")
    private @Nullable String name;

    @Option(names = "--restart", description = "Begin at --after even if a position is saved.")
    private boolean restart;

    private final StopSignal stop = new StopSignal();
    private String after = "now";
    private NamedBucket source = new NamedBucket("", null);
    private @Nullable LeasedPosition leased;

    @Override
    public Integer call() throws IOException, InterruptedException {
        after = givenAfter.isEmpty() ? after : givenAfter.getLast();
        checkFlags();
        source = tableFlag.forReading(bucket, restClient);
        bucket = source.bucket();
        if (name == null && resume == null && post.url != null) {
            // The URL may contain a secret.
            name = "post-"
                    + HexFormat.of().formatHex(Bytes.utf8(post.url).sha256().array(), 0, Long.BYTES);
        }
        try (stop;
                HttpHandler handler =
                        post.url == null ? null : new HttpHandler(post.request(), restClient.authorities(), stop)) {
            Watcher.Sink sink = handler == null ? localSink() : post.delivery(handler, source, this::goesOn);
            if (name != null) {
                leased = LeasedPosition.acquire(restClient, POSITIONS, bucket + '/' + name, Retries.FOREVER);
                stop.listen();
            }
            try {
                return report(follow(sink));
            } finally {
                leaveLease(sink);
            }
        }
    }

    private void checkFlags() {
        require(
                PositionFile.isValid(bucket, after),
                "--after must be now, start, or the position of an event, not '" + after + "'");
        require(command == null || !command.isBlank(), "--exec needs a command");
        require(command == null || post.url == null, "Give --exec or --post, not both.");
        require(name == null || resume == null, "Give --name or --resume, not both.");
        require(name == null || !name.isBlank(), "--name must not be empty");
        String conflict = post.conflict();
        require(conflict == null, String.valueOf(conflict));
    }

    private Watcher.Sink localSink() {
        if (command == null) {
            return LocalSinks.printing(this::checkLease);
        }
        return LocalSinks.executing(
                command,
                resume == null && name == null
                        ? "Use --resume to continue after a failure"
                        : "The next run repeats that event");
    }

    private Outcome follow(Watcher.Sink sink) throws IOException {
        NodeStreamApi api = new NodeStreamApi(restClient, source);
        ShardReader reader = new ShardReader(api, bucket, source.table(), post.url == null);
        List<String> positions = firstPositions(api, reader);
        try (WatchHost host = new WatchHost(reader, this::save, this::goesOn, command == null && post.url == null)) {
            return new Watcher(host, reader, sink, positions, count).run();
        }
    }

    private int report(Outcome outcome) throws IOException {
        return switch (outcome) {
            case Outcome.Stopped stopped -> ExitStatus.OK;
            case Outcome.Undelivered stuck ->
                throw new IOException(stuck.failure().getMessage() + advice(stuck));
            case Outcome.Gone gone -> throw new IOException(gone.reason() + advice(gone));
        };
    }

    private static String advice(Outcome.Undelivered stuck) {
        String id = stuck.event().id();
        return stuck.failure().isRefusal()
                ? "\nThe handler got event " + id
                        + " alone, and the next run repeats it. If the handler works for other"
                        + " events and can do without this one, skip it: run once with --restart --after "
                        + stuck.after()
                : "\nNo event was refused. Check the handler, and run this command again. It continues with event " + id
                        + ", which ends at the position " + stuck.after();
    }

    private String advice(Outcome.Gone gone) {
        return gone.after().equals(ShardReader.START)
                ? adviceIfGone()
                : "\nTo continue with the last day's changes of this shard, run once with --restart --after "
                        + gone.after();
    }

    private String adviceIfGone() {
        if (resume != null) {
            return '\n' + new PositionFile(resume).advice("has this position");
        }
        return name == null
                ? ""
                : "\nTo begin anew with the changes of the last day, run once with --restart --after start";
    }

    private String savedOrGiven() throws IOException {
        if (leased != null) {
            String saved = restart ? "" : leased.read();
            if (!saved.isEmpty() && !PositionFile.isValid(bucket, saved)) {
                throw new IOException(
                        "the position of " + name + " in bucket " + POSITIONS + " is invalid" + adviceIfGone());
            }
            System.err.println(name + (saved.isEmpty() ? " begins at " + after : " continues at its saved position"));
            return saved.isEmpty() ? after : saved;
        }
        return resume == null || restart
                ? after
                : Objects.requireNonNullElse(new PositionFile(resume).read(bucket), after);
    }

    private List<String> firstPositions(NodeStreamApi api, ShardReader reader) throws IOException {
        String first = savedOrGiven();
        if (ShardReader.isKeyword(first)
                && source.table() instanceof Table table
                && table.streamView().isEmpty()) {
            throw new IOException(source.text() + " has no stream. Enable one with UpdateTable's StreamSpecification");
        }
        int shards = Objects.requireNonNullElse(restClient.bucket(bucket).shards(), 1);
        List<String> positions;
        try {
            positions = reader.resolve(first, shards);
        } catch (StreamApi.GoneException noStream) {
            throw new IOException(noStream.getMessage() + adviceIfNoTable(), noStream);
        } catch (IncompleteAnswerException e) {
            throw new IOException(e.getMessage(), e);
        }
        long covered = positions.stream().map(reader::shardOf).distinct().count();
        if (covered < shards) {
            reportMissingShards(covered, api.shardsOf(positions.getFirst()), shards);
        }
        return positions;
    }

    /** Enabling the bucket's stream would hide a table that is created later. */
    private String adviceIfNoTable() {
        return tableFlag.foundNoTable(source)
                ? "\nThere is no table " + bucket
                        + " either that you may read. If you mean a table, create it first, and"
                        + " leave the bucket as it is"
                : "";
    }

    /** The user may choose some shards with --after. A position of an ended stream may also have fewer. */
    private void reportMissingShards(long covered, long shards, int present) throws IOException {
        if (resume != null && covered < shards && ShardReader.isKeyword(after)) {
            throw new IOException(
                    new PositionFile(resume).advice("covers only " + covered + " of " + shards + " shards"));
        }
        if (covered != shards) {
            System.err.println("gramme: warning: following " + covered + " of " + present + " shards");
        }
    }

    private boolean goesOn() {
        checkLease();
        return !stop.isRequested();
    }

    private void checkLease() {
        if (leased != null) {
            leased.check();
        }
    }

    private void leaveLease(Watcher.Sink sink) throws InterruptedException {
        if (leased == null) {
            return;
        }
        if (sink.isInFlight()) {
            leased.close();
        } else {
            leased.release();
        }
    }

    private void save(String positions) {
        if (leased != null) {
            leased.save(positions);
        } else if (resume != null) {
            try {
                new PositionFile(resume).save(positions);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
