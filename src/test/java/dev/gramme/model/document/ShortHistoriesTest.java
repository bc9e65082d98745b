package dev.gramme.model.document;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Action;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.RetryWindow;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Enumerates all short histories of a cart on two sides of a network partition, and compares each merged result with a
 * plain model: the cart has whatever a change has added, unless a client that knew that change has removed it.
 * Longer histories: {@code -Ddocument.historySteps=5}.
 */
@Tag("slow")
class ShortHistoriesTest {
    private static final int STEPS = Integer.getInteger("document.historySteps", 4);
    private static final int REMEMBERED = 8;

    private enum Step {
        /** A PATCH adds tea and some credit. */
        ADD,
        /** A PATCH removes both. */
        REMOVE,
        /** A client reads the cart, and puts it back with a new name and an item of its own. */
        EDIT,
        /** The same, but it has read the other side. */
        EDIT_ACROSS,
        /** That client goes on with its answer's context. It drops tea, the credit and all items but its last. */
        SAVE_AGAIN,
        /** The latest change reaches this side too. */
        RETRY,
        /** The side forgets its whole history. */
        FORGET,
        /** One message crosses the partition. */
        RECEIVE
    }

    /** Sets of changes are masks with a bit for each step. */
    private record Client(JsonObject cart, CausalContext context, int known, int lastSave) {}

    /** @param client null for a PATCH */
    private record Request(
            int number, Step step, Change change, @Nullable Client client) {}

    private static final class History {
        final TestReplica[] sides;
        /** By side, the changes whose results it has got, from a replica or in a client's PUT. */
        int[] known = new int[2];
        /** By side, the changes that it has carried out or received. */
        int[] received = new int[2];

        int credits;
        int items;
        int removed;
        int name = -1;
        int forgetfulSides;
        boolean hasUninformedWrite;
        /** The sides that have the first attempt of a retried change. Only their log identifies it. */
        int retriedSides;

        @Nullable
        Client client;

        @Nullable
        Request latest;

        String text = "";

        History(TestReplica... sides) {
            this.sides = sides;
        }

        History duplicate() {
            History duplicate = new History(sides[0].duplicate(), sides[1].duplicate());
            duplicate.known = known.clone();
            duplicate.received = received.clone();
            duplicate.credits = credits;
            duplicate.items = items;
            duplicate.removed = removed;
            duplicate.name = name;
            duplicate.forgetfulSides = forgetfulSides;
            duplicate.hasUninformedWrite = hasUninformedWrite;
            duplicate.retriedSides = retriedSides;
            duplicate.client = client;
            duplicate.latest = latest;
            duplicate.text = text;
            return duplicate;
        }

        /** Returns false if the step is impossible, or adds nothing to the other histories. */
        boolean take(Step step, int at, int number) {
            text += " " + step + "@" + at;
            boolean isBehind = !sides[at].context().covers(sides[1 - at].context());
            return switch (step) {
                case ADD ->
                    patch(
                            step,
                            at,
                            number,
                            "{'add':{'/items':'tea'},'increment':{'/credit':%d}}".formatted(creditOf(number)));
                case REMOVE ->
                    (known[at] & credits) != 0
                            && patch(step, at, number, "{'discard':{'/items':'tea'},'remove':['/credit']}");
                case EDIT -> put(step, at, number, read(at));
                case EDIT_ACROSS -> put(step, at, number, read(1 - at));
                case SAVE_AGAIN -> client != null && put(step, at, number, client);
                case RETRY -> latest != null && (received[at] & 1 << latest.number) == 0 && send(latest, at);
                case FORGET -> received[at] != 0 && forget(at);
                case RECEIVE -> isBehind && receive(at);
            };
        }

        private Client read(int at) {
            return new Client(new JsonObject(sides[at].read()), sides[at].context(), known[at], -1);
        }

        private boolean patch(Step step, int at, int number, String json) {
            return send(new Request(number, step, Change.patch(Bytes.utf8(json.replace('\'', '"'))), null), at);
        }

        private boolean put(Step step, int at, int number, Client before) {
            JsonObject cart = before.cart.copy().put("name", number);
            if (step == Step.SAVE_AGAIN) {
                cart.put("items", new JsonArray().add("pen").add("item" + before.lastSave))
                        .remove("credit");
                removed |= before.known & ~(1 << before.lastSave);
            }
            cart.getJsonArray("items").add("item" + number);
            items |= 1 << number;
            name = number;
            Client saving = new Client(cart, before.context, before.known | 1 << number, number);
            return send(new Request(number, step, Change.put(Bytes.utf8(cart.encode())), saving), at);
        }

        private boolean send(Request request, int at) {
            Action action = TestReplica.change(request.change, "change " + request.number);
            CausalContext seen = request.client == null ? CausalContext.EMPTY : request.client.context;
            hasUninformedWrite |= !sides[at].context().covers(seen);
            try {
                if (request.equals(latest)) {
                    retriedSides |= 1 << (1 - at);
                    sides[at].resend(action, seen);
                } else {
                    sides[at].change(action, seen);
                }
            } catch (RefusedChangeException refusal) {
                assertThat(refusal).hasMessage(Document.OUTDATED);
                assertThat(forgetfulSides).as("refused:%s", text).isNotZero();
                return false;
            }
            latest = request;
            received[at] |= 1 << request.number;
            known[at] |= 1 << request.number;
            if (request.client instanceof Client saving) {
                known[at] |= saving.known;
                client = new Client(saving.cart, sides[at].answeredContext, saving.known, saving.lastSave);
            }
            credits |= request.step == Step.ADD ? 1 << request.number : 0;
            removed |= request.step == Step.REMOVE ? known[at] & credits : 0;
            return true;
        }

        private boolean forget(int at) {
            forgetfulSides |= 1 << at;
            sides[at].window = windowOf(1);
            touch(sides[at]);
            sides[at].window = windowOf(REMEMBERED);
            return true;
        }

        private boolean receive(int at) {
            sides[at].receive(sides[1 - at]);
            known[at] |= known[1 - at];
            received[at] |= received[1 - at];
            return true;
        }

        /** Returns null if the merged cart is right. */
        @Nullable
        String fault() {
            TestReplica healed = sides[0].duplicate();
            healed.receive(sides[1]);
            JsonObject cart = new JsonObject(healed.read());
            int credit = numbersIn(credits & ~removed)
                    .map(ShortHistoriesTest::creditOf)
                    .sum();
            Set<Object> expected = new HashSet<>(credit == 0 ? Set.of("pen") : Set.of("pen", "tea"));
            numbersIn(items & ~removed).forEach(number -> expected.add("item" + number));
            Set<Object> shown = cart.getJsonArray("items").stream().collect(Collectors.toSet());
            // The manual's limits: such a partition has outlasted the retry window. Nothing may be lost even then.
            boolean mayKeepMore = (hasUninformedWrite && forgetfulSides != 0) || (retriedSides & forgetfulSides) != 0;
            // A removed number shows as 0 if a surplus duplicate of its increment is forgotten.
            boolean mayShowZero = retriedSides != 0 && forgetfulSides != 0;
            int shownCredit = cart.getInteger("credit", 0);
            boolean isRight = mayKeepMore
                    ? shown.containsAll(expected) && shownCredit >= credit
                    : shown.equals(expected)
                            && shownCredit == credit
                            && (credit > 0 || mayShowZero || !cart.containsKey("credit"));
            return isRight && Objects.equals(cart.getInteger("name"), name)
                    ? null
                    : text + " gives " + cart + ", not " + expected + " and a credit of " + credit;
        }
    }

    private static int creditOf(int number) {
        return (int) Math.pow(10, number);
    }

    private static IntStream numbersIn(int changes) {
        return IntStream.range(0, Integer.SIZE).filter(number -> (changes & 1 << number) != 0);
    }

    private static RetryWindow windowOf(int changes) {
        return new RetryWindow(15_000, 5_000, 4_000, 128, 32, changes);
    }

    private static void touch(TestReplica side) {
        side.change(TestReplica.change(Change.RENEWAL, ""), CausalContext.EMPTY);
    }

    /** Returns the number of histories. */
    private static int extend(History history, int number, List<String> faults) {
        int count = 0;
        for (Step step : Step.values()) {
            // The sides are symmetric, apart from the order of their actors, which the two tests vary.
            for (int at = 0; at < (number == 0 ? 1 : 2); at++) {
                History longer = history.duplicate();
                if (!longer.take(step, at, number)) {
                    continue;
                }
                count++;
                if (longer.fault() instanceof String fault) {
                    faults.add(fault);
                } else if (number + 1 < STEPS) {
                    count += extend(longer, number + 1, faults);
                }
            }
        }
        return count;
    }

    /** An aged document has a full log, so each step makes it forget a change from before the partition. */
    private static History start(boolean isAged) {
        TestReplica.Time time = new TestReplica.Time();
        TestReplica[] sides = {new TestReplica(isAged ? 3 : 1, time), new TestReplica(2, time)};
        sides[0].put("{\"name\":-1,\"items\":[\"pen\"]}", CausalContext.EMPTY);
        for (TestReplica side : sides) {
            side.window = windowOf(REMEMBERED);
            side.counterStep = 2;
            side.receive(sides[0]);
            IntStream.range(0, isAged ? REMEMBERED : 0).forEach(change -> touch(side));
        }
        sides[0].receive(sides[1]);
        return new History(sides);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void every_history_merges_as_the_model_does(boolean isAged) {
        List<String> faults = new ArrayList<>();

        int count = extend(start(isAged), 0, faults);

        assertThat(faults.stream().limit(20))
                .as("%d of %d histories", faults.size(), count)
                .isEmpty();
        assertThat(count).isGreaterThan(5_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ADD@0 EDIT_ACROSS@1 EDIT_ACROSS@0 SAVE_AGAIN@0 EDIT_ACROSS@1",
                "ADD@0 RETRY@1 RECEIVE@0 EDIT_ACROSS@1 FORGET@0",
                "ADD@0 RETRY@1 RECEIVE@0 FORGET@0 EDIT_ACROSS@1"
            })
    void so_do_the_longer_ones_that_need_a_rule_of_their_own(String steps) {
        History history = start(false);
        int number = 0;
        for (String step : steps.split(" ")) {
            String[] parts = step.split("@");
            assertThat(history.take(Step.valueOf(parts[0]), Integer.parseInt(parts[1]), number++))
                    .isTrue();
        }
        assertThat(history.fault()).isNull();
    }
}
