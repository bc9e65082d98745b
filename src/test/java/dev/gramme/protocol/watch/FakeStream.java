package dev.gramme.protocol.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.changes.SequenceNumbers;
import dev.gramme.protocol.message.Shard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The streams of one bucket, paged and expiring as on a node, behind a faulty proxy. Its answers are short, empty, cut
 * off or without their optional fields, or do not come at all.
 */
final class FakeStream implements StreamApi {
    static final String BUCKET = "orders";

    private static final long KEPT_NANOS = TimeUnit.HOURS.toNanos(24);
    private static final long EXPIRY_NANOS = TimeUnit.HOURS.toNanos(25);

    /** No node answers, or all throttle. */
    static final class Outage extends RuntimeException {}

    /** A write, and what has become of its event. */
    static final class Change {
        final Log log;
        final Position at;
        final int bytes;
        /** The handler always fails at it. */
        boolean isPoison;
        /** A write to a table that has changed nothing, and so has no record. */
        boolean isEmpty;
        /** Handled, skipped on request, or reported as expired. */
        boolean isSettled;

        Change(Log log, Position at, int bytes) {
            this.log = log;
            this.at = at;
            this.bytes = bytes;
        }

        @Override
        public String toString() {
            return at.text();
        }
    }

    /** A page without changes closes its shard. */
    private record Page(long writtenNanos, List<Change> changes) {}

    /** One shard. Each page's stamp is its number. */
    static final class Log {
        final Shard shard;
        final List<Change> changes = new ArrayList<>();
        private final List<Page> pages = new ArrayList<>();
        /** Whether the reader knows that it can't go on from an earlier position: at first, and after a 410. */
        private boolean mayBeginAnew = true;

        Log(Shard shard) {
            this.shard = shard;
        }

        boolean isClosed() {
            return !pages.isEmpty() && pages.getLast().changes.isEmpty();
        }

        Position before(long page) {
            return new Position(shard, page, 0, page - 1);
        }

        Position after(Position at) {
            return at.index() + 1 < page(at.page()).changes.size()
                    ? new Position(shard, at.page(), at.index() + 1, at.page())
                    : before(at.page() + 1);
        }

        /** Returns the same place, counted within the page before. */
        Position withinPageBefore(Position at) {
            long number = at.page() - 1;
            return at.index() > 0 || number == 0
                    ? at
                    : new Position(shard, number, page(number).changes.size(), number);
        }

        private Page page(long number) {
            return pages.get((int) number - 1);
        }
    }

    private record Found(List<Change> changes, Position next, boolean isEnd) {}

    final int shards;
    final List<Change> changes = new ArrayList<>();

    private final Chance chance;
    private final boolean isTable;
    private final Map<Shard, Log> logs = new LinkedHashMap<>();
    private final Map<String, Change> byId = new LinkedHashMap<>();
    private long stream;

    FakeStream(Chance chance, boolean isTable, int shards) {
        this.chance = chance;
        this.isTable = isTable;
        this.shards = shards;
        restart();
    }

    /** Ends the present stream, and begins the next. */
    void restart() {
        logs.values().stream()
                .filter(log -> !log.isClosed())
                .forEach(log -> log.pages.add(new Page(chance.nowNanos, List.of())));
        stream++;
        for (int number = 0; number < shards; number++) {
            Shard shard = new Shard(BUCKET, stream, number);
            logs.put(shard, new Log(shard));
        }
    }

    /** Appends a page to a shard. */
    List<Change> write(int shard, int count, int maxBytes) {
        Log log = logs.get(new Shard(BUCKET, stream, shard));
        long number = log.pages.size() + 1L;
        List<Change> page = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            page.add(new Change(log, new Position(log.shard, number, index, number), chance.below(maxBytes)));
        }
        log.pages.add(new Page(chance.nowNanos, page));
        page.forEach(change -> byId.put(stream + "/" + idOf(change), change));
        log.changes.addAll(page);
        changes.addAll(page);
        return page;
    }

    private String idOf(Change change) {
        return isTable
                ? SequenceNumbers.of(change.at)
                : change.log.after(change.at).text();
    }

    /** Finds the change behind an event, as it was delivered. */
    Change changeOf(JsonNode event) {
        return byId.get(event.path("name").asText());
    }

    Log logOf(String position) {
        return logs.get(Position.parse(BUCKET, position).shard());
    }

    private Found read(String position, int limit) {
        Position at = Position.parse(BUCKET, position);
        Log log = logs.get(at.shard());
        List<Change> found = new ArrayList<>();
        if (log.isClosed() && chance.nowNanos - log.pages.getLast().writtenNanos > KEPT_NANOS) {
            throw gone(log);
        }
        while (at.page() <= log.pages.size() && found.size() < limit) {
            Page page = log.page(at.page());
            // The latest page does not expire.
            if (at.page() < log.pages.size() && chance.nowNanos - page.writtenNanos > EXPIRY_NANOS) {
                assertThat(at.index())
                        .as("%s has expired, although no event was missed", position)
                        .isLessThan(page.changes.size());
                throw gone(log);
            }
            if (at.index() < page.changes.size()) {
                found.add(page.changes.get(at.index()));
            }
            at = log.after(at);
        }
        log.mayBeginAnew = false;
        return new Found(found, at, log.isClosed() && at.page() > log.pages.size());
    }

    private static GoneException gone(Log log) {
        log.mayBeginAnew = true;
        if (log.isClosed()) {
            // An ended stream has no start to go on from.
            log.changes.forEach(change -> change.isSettled = true);
        }
        return new GoneException("expired", false);
    }

    @Override
    public Bytes locate(String keyword, int shard) {
        failSometimes();
        Log log = logs.get(new Shard(BUCKET, stream, shard));
        int expired = 0;
        while (expired < log.pages.size() && chance.nowNanos - log.pages.get(expired).writtenNanos > KEPT_NANOS) {
            log.pages.get(expired++).changes.forEach(change -> change.isSettled |= log.mayBeginAnew);
        }
        return damaged(list(List.of(), log.before(expired + 1L)));
    }

    @Override
    public Bytes changes(String position, boolean withValues) {
        failSometimes();
        Found found = read(position, someLimit(1_000));
        if (found.isEnd && found.changes.isEmpty()) {
            throw new GoneException("ended", true);
        }
        return damaged(list(found.changes, found.next));
    }

    private ObjectNode list(List<Change> found, Position next) {
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        ArrayNode events = answer.putArray("changes");
        found.forEach(change -> describe(change, events)
                .put("position", change.log.after(change.at).text()));
        return answer.put("next", next.text());
    }

    private ObjectNode describe(Change change, ArrayNode into) {
        return into.addObject().put("name", change.at.shard().stream() + "/" + idOf(change));
    }

    private Bytes damaged(ObjectNode answer) {
        if (chance.of(Fault.MISSING_FIELDS)) {
            answer.remove(chance.oneOf("changes", "next"));
        }
        String json = answer.toString();
        if (chance.of(Fault.MALFORMED_PAGES)) {
            json = chance.oneOf(
                    "", "{}", "null", "<html>Sign in</html>", json.substring(0, chance.below(json.length())));
        }
        return Bytes.utf8(json);
    }

    @Override
    public JsonNode records(String iterator, int limit) {
        failSometimes();
        String[] parts = iterator.split("\\|", 2);
        Found found = read(parts[1], someLimit(limit));
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        ArrayNode records = answer.putArray("Records");
        found.changes.stream()
                .filter(change -> !change.isEmpty)
                .forEach(change ->
                        describe(change, records).putObject("dynamodb").put("SequenceNumber", idOf(change)));
        if (!found.isEnd) {
            answer.put("NextShardIterator", parts[0] + '|' + found.next.text());
        }
        if (chance.of(Fault.MISSING_FIELDS)) {
            switch (chance.below(4)) {
                case 0 -> answer.remove("Records");
                case 1 -> answer.putNull("NextShardIterator");
                case 2 -> answer.removeAll().putArray("Records");
                default -> records.addObject();
            }
        }
        return answer;
    }

    private int someLimit(int limit) {
        return chance.of(Fault.SHORT_PAGES) ? Math.min(limit, chance.below(4)) : limit;
    }

    private void failSometimes() {
        if (chance.of(Fault.NODE_OUTAGES)) {
            chance.passUpTo(TimeUnit.SECONDS.toNanos(20));
            throw new Outage();
        }
    }
}
