package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.crdt.ReferenceDocument.Request;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.Failure;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.RetryWindow;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Random requests at two to four replicas that exchange their states now and then. After each step, the replica must
 * show what the {@link ReferenceDocument} does. Each history has a mix of its own.
 *
 * <p>A history is given up only if a replica has really forgotten what it would need: an attempt of a retried change,
 * or the changes among which an expiry from the other side of a network partition belongs.
 */
final class RandomHistory {
    private static final List<Object> ELEMENTS = List.of("a", "b", "c", Map.of("sku", "tea"), Map.of("sku", "jam"), 1);
    private static final List<String> PATHS = List.of("/l", "/l", "/l", "/m", "/m/x", "/n", "/n");
    private static final List<String> OPERATIONS = List.of("set", "remove", "increment", "add", "append", "discard");

    enum Ending {
        EQUAL,
        RETRY_FORGOTTEN,
        EXPIRY_FORGOTTEN
    }

    /** The answer to a client's read, or to its own PUT. */
    private record Read(ClientContext context, Set<ReferenceDocument.Change> changes, String json) {}

    /** @param read null if the request has no context, and so applies to what its coordinator has */
    private record Sent(
            Request request, Action action, @Nullable Read read) {}

    private static final Read NOTHING = new Read(ClientContext.NONE, Set.of(), "");

    private final SplittableRandom random;
    private final ReferenceDocument model;
    private final Replica.Clock clock = new Replica.Clock();
    private final List<Replica> replicas = new ArrayList<>();
    private final Map<Replica, Set<ReferenceDocument.Change>> held = new HashMap<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    private final ForgottenAttempts forgotten = new ForgottenAttempts();
    private final List<String> operations = new ArrayList<>();
    private final StringBuilder story = new StringBuilder();
    private final boolean retries;
    private final boolean resends;
    private final boolean expires;
    /** Whether most requests increment or remove one counter, so that its runs grow long and are divided. */
    private final boolean counts;

    private boolean hasLateExpiry;
    private Ending ending = Ending.EQUAL;

    RandomHistory(long seed, ReferenceDocument model) {
        this.random = new SplittableRandom(seed);
        this.model = model;
        this.retries = random.nextBoolean();
        this.resends = random.nextBoolean();
        this.expires = random.nextInt(3) == 0;
        RetryWindow window = random.nextInt(3) == 0 ? Replica.remembering(random.nextInt(1, 6)) : RetryWindow.DEFAULT;
        this.counts = random.nextInt(4) == 0;
        for (int i = random.nextInt(2, 5); i > 0; i--) {
            Replica replica = new Replica(random.nextLong(), clock);
            replica.window = window;
            replica.writesOtherKeys = random.nextBoolean();
            replicas.add(replica);
            held.put(replica, new HashSet<>());
        }
        operations.add(pick(OPERATIONS));
        OPERATIONS.forEach(name -> operations.addAll(Collections.nCopies(random.nextInt(3), name)));
        story.append("seed ").append(seed).append(", remembering ").append(window.documentChanges());
    }

    /** @throws AssertionError with the steps so far, if a replica differs from the model */
    Ending run() {
        for (int left = random.nextInt(6, 40); left > 0; left--) {
            step(pick(replicas));
        }
        replicas.forEach(other -> receive(replicas.getFirst(), other));
        return ending;
    }

    private void step(Replica at) {
        int dice = random.nextInt(20);
        if (dice < 5) {
            receive(at, pick(replicas));
        } else if (dice < 7) {
            reads.add(read(at));
        } else if (dice < 9 && retries && !sent.isEmpty()) {
            send(at, sent.get(Math.max(0, sent.size() - random.nextInt(1, 4))), resends);
        } else if (dice < 10 && expires) {
            clock.wallMillis += 10;
            check(at);
        } else {
            boolean isWhole = counts ? dice == 10 : dice < 14;
            sent.add(isWhole ? whole(at, /* isDelete= */ random.nextInt(6) == 0) : patch());
            boolean isResent = resends && random.nextInt(4) == 0;
            send(at, sent.getLast(), isResent);
            if (isResent) {
                send(pick(replicas), sent.getLast(), /* isResent= */ true);
            }
        }
    }

    private Read read(Replica at) {
        return new Read(at.context(), Set.copyOf(held.get(at)), at.read());
    }

    private Sent whole(Replica at, boolean isDelete) {
        Read read = reads.isEmpty() || random.nextInt(3) == 0
                ? read(at)
                : reads.get(Math.max(0, reads.size() - random.nextInt(1, 4)));
        String key = "k" + sent.size();
        if (isDelete) {
            Request request = new Request(key, "DELETE", "", ExpiryRule.KEEP, ReferenceDocument.NEVER, false);
            ClientContext context = new ClientContext(read.context.seen(), 0, null);
            return new Sent(
                    request, Change.DELETE.asPatch(Bytes.utf8(key)), new Read(context, read.changes, read.json));
        }
        String body = Json.encode(edited(read.json.isEmpty() ? Map.of() : ReferenceDocument.decode(read.json), 0));
        long millis = someExpiry();
        Action put = Change.put(Bytes.utf8(body)).asPatch(Bytes.utf8(key)).withExpiry(Lifetime.orZero(millis));
        return new Sent(
                new Request(key, "PUT", body, ExpiryRule.SET, millis, false),
                put,
                random.nextInt(8) == 0 ? null : read);
    }

    private Object edited(Object json, int depth) {
        if (json instanceof Map && (depth == 0 || random.nextInt(4) > 0)) {
            Map<String, Object> fields = new TreeMap<>(ReferenceDocument.map(json));
            for (int i = random.nextInt(3); i > 0; i--) {
                String name = depth == 0 ? pick(List.of("l", "l", "m", "n")) : pick(List.of("x", "y"));
                fields.compute(
                        name,
                        (same, old) ->
                                old == null ? someJson(depth) : random.nextInt(6) == 0 ? null : edited(old, depth + 1));
            }
            return fields;
        }
        if (!(json instanceof List<?> old) || random.nextInt(6) == 0) {
            return someJson(depth);
        }
        List<Object> array = new ArrayList<>(old);
        if (!array.isEmpty() && random.nextBoolean()) {
            array.remove(random.nextInt(array.size()));
        }
        if (random.nextBoolean()) {
            array.add(random.nextBoolean() ? array.size() : random.nextInt(array.size() + 1), pick(ELEMENTS));
        }
        return array;
    }

    private Object someJson(int depth) {
        int kind = random.nextInt(depth < 2 ? 5 : 4);
        if (kind == 4) {
            return random.nextBoolean() ? Map.of() : Map.of(pick(List.of("x", "y")), someJson(depth + 1));
        }
        return kind == 0 ? random.nextInt(5) : someElements(random.nextInt(4));
    }

    private List<Object> someElements(int count) {
        return Stream.generate(() -> pick(ELEMENTS)).limit(count).toList();
    }

    private long someExpiry() {
        return expires && random.nextInt(4) > 0 ? clock.wallMillis + random.nextInt(5, 30) : ReferenceDocument.NEVER;
    }

    private Sent patch() {
        String name = pick(counts ? List.of("increment", "increment", "increment", "remove") : operations);
        String path = counts || (name.equals("increment") && random.nextBoolean()) ? "/n" : pick(PATHS);
        Object operand = switch (name) {
            case "remove" -> List.of(path);
            case "set" -> Map.of(path, path.equals("/n") ? random.nextInt(5) : someJson(1));
            case "increment" -> Map.of(path, random.nextInt(-2, 100));
            default -> Map.of(path, someElements(random.nextInt(1, 3)));
        };
        ExpiryRule rule = expires
                ? pick(List.of(ExpiryRule.KEEP, ExpiryRule.KEEP, ExpiryRule.LIMIT, ExpiryRule.EXTEND, ExpiryRule.SET))
                : ExpiryRule.KEEP;
        String body = rule == ExpiryRule.EXTEND && random.nextBoolean() ? "" : Json.encode(Map.of(name, operand));
        Change change =
                body.isEmpty() ? Change.RENEWAL : Change.patch(Bytes.utf8(body)).withExpiryRule(rule);
        String key = "k" + sent.size();
        long millis = someExpiry();
        return new Sent(
                new Request(key, "PATCH", body, rule, millis, false),
                change.asPatch(Bytes.utf8(key)).withExpiry(Lifetime.orZero(millis)),
                null);
    }

    /** @param isResent whether the key remembers the attempt, as it does if a node has sent it to two coordinators */
    private void send(Replica at, Sent one, boolean isResent) {
        Request asked = one.request;
        Read read = one.read != null ? one.read : asked.method().equals("PATCH") ? NOTHING : read(at);
        boolean isPut = asked.method().equals("PUT");
        ClientContext context = isPut ? read.context : new ClientContext(read.context.seen(), 0, null);
        story.append("\n")
                .append(replicas.indexOf(at))
                .append(" at ")
                .append(clock.wallMillis + 1)
                .append(": ")
                .append(isResent ? "resent " : "")
                .append(asked);
        story.append(asked.method().equals("PATCH") ? "" : " after " + read.json + " of " + keysOf(read.changes));
        try {
            if (!(isResent ? at.resend(one.action, context) : at.change(one.action, context, false))) {
                return;
            }
        } catch (RefusedChangeException refusal) {
            story.append(" refused: ").append(refusal.getMessage());
            checkRefusal(at, read, asked, refusal);
            return;
        }
        Request request = new Request(
                asked.key(),
                asked.method(),
                asked.body(),
                asked.rule(),
                asked.askedMillis(),
                context.unexpired() != null);
        Set<ReferenceDocument.Change> seen = new HashSet<>(read.changes);
        // Expired content need not be in reach.
        if (!held.get(at).containsAll(seen) && context.unexpired() == null) {
            throw new AssertionError(story + "\nwas accepted although the replica lacks what its client had read");
        }
        seen.retainAll(held.get(at));
        ReferenceDocument.Change change = model.change(request, at.lastStamp, clock.wallMillis, seen, held.get(at));
        forgotten.add(change, isResent, at.document());
        held.get(at).add(change);
        if (isPut) {
            seen.add(change);
            reads.add(new Read(new ClientContext(at.answeredContext, 0, null), seen, asked.body()));
        }
        check(at);
    }

    private void checkRefusal(Replica at, Read read, Request request, RefusedChangeException refusal) {
        boolean isJustified = request.method().equals("PATCH")
                ? refusal.failure() == Failure.CHANGE_REFUSED
                : refusal.failure() == Failure.READ_AGAIN
                        && (!held.get(at).containsAll(read.changes)
                                || !read.context.seen().covers(at.document().forgotten));
        if (!isJustified) {
            throw new AssertionError(story + "\nwithout a reason");
        }
    }

    private void receive(Replica at, Replica from) {
        if (held.get(at).containsAll(held.get(from))) {
            return;
        }
        story.append("\n")
                .append(replicas.indexOf(at))
                .append(" receives from ")
                .append(replicas.indexOf(from));
        hasLateExpiry |= expires && !at.window.equals(RetryWindow.DEFAULT) && (hasLate(from, at) || hasLate(at, from));
        at.receive(from);
        held.get(at).addAll(held.get(from));
        check(at);
    }

    /** Whether a change that the target lacks belongs before one that a sibling of the target has forgotten. */
    private boolean hasLate(Replica source, Replica target) {
        long time = target.state.siblings().stream()
                .mapToLong(sibling -> DocumentCodec.decode(sibling.content().value()).forgottenTime)
                .max()
                .orElse(0);
        return held.get(source).stream()
                .anyMatch(change ->
                        change.stamp().time() < time && !held.get(target).contains(change));
    }

    private void check(Replica at) {
        ReferenceDocument.Reading shown = ReferenceDocument.readingOf(at.values());
        story.append(" -> ").append(shown.json());
        ReferenceDocument.Reading expected = model.read(held.get(at), clock.wallMillis);
        if (!shown.equals(expected) && ending == Ending.EQUAL) {
            boolean hasSameJson = shown.json().equals(expected.json());
            // A side that has deleted the document no longer knows how it had renewed it.
            boolean hasDelete = held.get(at).stream()
                    .anyMatch(change -> change.request().method().equals("DELETE"));
            boolean isExpiry = hasLateExpiry
                    && ((hasDelete && hasSameJson) || model.allowsForLateExpiry(shown, held.get(at), clock.wallMillis));
            if (!isExpiry && !forgotten.excusesDifference(fieldsOf(shown).equals(fieldsOf(expected)))) {
                throw new AssertionError(story + "\nbut the model shows " + expected + " instead of " + shown);
            }
            ending = isExpiry ? Ending.EXPIRY_FORGOTTEN : Ending.RETRY_FORGOTTEN;
        }
    }

    private static Object fieldsOf(ReferenceDocument.Reading reading) {
        return reading.json().equals(ReferenceDocument.ABSENT) ? Map.of() : reading.json();
    }

    private static List<String> keysOf(Collection<ReferenceDocument.Change> some) {
        return some.stream().map(change -> change.request().key()).sorted().toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
