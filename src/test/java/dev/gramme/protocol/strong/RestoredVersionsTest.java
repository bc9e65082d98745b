package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Of a strong key and its version in a backup, the one that was written later stays. */
class RestoredVersionsTest {
    private static final Preconditions IF_PRESENT = new Preconditions(false, Preconditions.Tags.ANY, null);

    private long wallMillis = 1_700_000_000_000L;
    private long counter;
    private final Owners here = new Owners();
    private final Owners there = new Owners();

    /** The owners of one key. Each command is a second later than the one before, and has a new ballot. */
    private final class Owners {
        VersionSet state = VersionSet.EMPTY;

        PutOutcome run(Action action, Preconditions preconditions) {
            return run(time -> new PutCommand(
                    Key.of("b", "k"), CausalContext.EMPTY, 0, action, RequestOptions.DEFAULT, time, preconditions));
        }

        PutOutcome run(LongFunction<KeyCommand> command) {
            wallMillis += 1_000;
            long time = HybridLogicalClock.firstOf(wallMillis);
            StrongKeyMachine machine = new StrongKeyMachine(
                    state,
                    BucketProperties.defaults("b", 3),
                    new NodeId("n1"),
                    2,
                    () -> new Dot(7, ++counter),
                    RetryWindow.DEFAULT,
                    wallMillis);
            PutOutcome outcome = machine.carryOut(command.apply(time));
            state = machine.proposal(new Ballot(time, 7, 1));
            return outcome;
        }

        void put(String value) {
            run(new Action.Put(content(value)), Preconditions.NONE);
        }

        void delete() {
            run(new Action.Put(Content.delete().withIdempotencyKey(Bytes.utf8("d" + ++counter))), Preconditions.NONE);
        }

        /** @param value null for a transaction that only reads, or is aborted */
        void transact(String value) {
            PutOutcome lock = run(new Action.Lock(Bytes.utf8("t"), new Dot(8, ++counter), false), Preconditions.NONE);
            run(
                    new Action.Release(((PutOutcome.Written) lock).dot(), value == null ? null : content(value)),
                    Preconditions.NONE);
        }

        void write(String how, String value) {
            switch (how) {
                case "put" -> put(value);
                case "many puts" -> {
                    IntStream.range(0, 2 * RetryWindow.DEFAULT.strongRequests()).forEach(i -> put(value + i));
                    put(value);
                }
                case "transaction" -> transact(value);
                case "transaction of 0.4" -> {
                    Bytes requests = Register.of(state).requests();
                    transact(value);
                    state = Register.proposed(
                            Register.of(state).accepted(),
                            StrongKeyMachine.versionOf(state),
                            requests,
                            null,
                            Bytes.EMPTY);
                }
                default -> throw new IllegalArgumentException(how);
            }
        }

        void writeNothing() {
            transact(null);
            read();
            run(new Action.Trim(null), Preconditions.NONE);
            run(new Action.Put(content("r" + ++counter)), Preconditions.replacing(new Dot(5, 5)));
        }

        void refuseWrite() {
            assertThat(run(new Action.Put(content("r" + ++counter)), IF_PRESENT))
                    .isInstanceOf(PutOutcome.Failed.class);
        }

        String restore(VersionSet backup, boolean isForeign) {
            run(new Action.Restore(backup, PurgeFence.NONE, isForeign), Preconditions.NONE);
            return read();
        }

        String read() {
            run(time -> new GetCommand(Key.of("b", "k"), RequestOptions.DEFAULT));
            return StrongKeyMachine.versionOf(state).content().value().text();
        }
    }

    private static Content content(String value) {
        return Content.value(Bytes.utf8(value), "text/plain").withIdempotencyKey(Bytes.utf8(value));
    }

    @Test
    void a_refusal_does_not_make_an_old_delete_beat_the_backup() {
        here.put("first");
        here.delete();
        there.put("second");
        here.refuseWrite();

        assertThat(here.restore(there.state, true)).isEqualTo("second");
    }

    @Test
    void a_refusal_does_not_make_an_old_delete_in_the_backup_beat_a_value() {
        there.put("first");
        there.delete();
        here.put("second");
        there.refuseWrite();

        assertThat(here.restore(there.state, true)).isEqualTo("second");
    }

    @Test
    void a_read_of_an_expired_value_does_not_make_it_beat_the_backup() {
        here.run(new Action.Put(content("first").withExpiry(wallMillis + 1_500)), Preconditions.NONE);
        there.put("second");
        assertThat(here.read()).isEmpty();

        assertThat(here.restore(there.state, true)).isEqualTo("second");
    }

    @Test
    void a_newer_backup_replaces_an_older_one_in_a_cluster_of_the_same_name() {
        there.put("first");
        VersionSet older = there.state;
        there.put("second");
        here.refuseWrite();

        assertThat(here.restore(older, false)).isEqualTo("first");
        assertThat(here.restore(there.state, false)).isEqualTo("second");
        assertThat(here.restore(older, false)).isEqualTo("second");
    }

    @Test
    void a_proposal_that_has_lost_does_not_win_through_a_backup() {
        here.put("acknowledged");
        there.put("proposed by a rival");
        here.read();

        assertThat(here.restore(there.state, false)).isEqualTo("acknowledged");
    }

    @Test
    void a_request_is_not_remembered_as_done_if_a_higher_ballot_of_the_same_cluster_lacks_it() {
        here.put("proposed");
        there.put("proposed by a rival");
        assertThat(here.restore(there.state, false)).isEqualTo("proposed by a rival");

        here.put("proposed");

        assertThat(here.read()).isEqualTo("proposed");
    }

    @Test
    void a_cluster_that_was_put_back_to_yesterday_gets_the_value_of_today_although_the_key_was_read() {
        here.put("yesterday");
        wallMillis += 86_400_000;
        there.put("today");
        here.read();

        assertThat(here.restore(there.state, false)).isEqualTo("today");
    }

    @Test
    void requests_from_both_sides_keep_their_outcomes() {
        there.put("first");
        there.put("second");
        Action refused = new Action.Put(content("refused"));
        here.run(refused, IF_PRESENT);
        here.restore(there.state, true);

        here.put("first");
        here.run(refused, IF_PRESENT);

        assertThat(here.read()).isEqualTo("second");
    }

    @ParameterizedTest
    @CsvSource({
        "put, put",
        "put, transaction",
        "transaction, put",
        "transaction, transaction",
        "put, many puts",
        "many puts, put",
        "transaction, many puts",
        "put, transaction of 0.4",
        "transaction of 0.4, transaction of 0.4"
    })
    void rounds_that_write_nothing_do_not_make_an_older_value_stay(String older, String newer) {
        for (long idleMillis : List.of(0L, 3 * 86_400_000L)) {
            there.state = VersionSet.EMPTY;
            there.write(older, "older");
            here.state = there.state;
            there.write(newer, "newer");
            wallMillis += idleMillis;
            here.writeNothing();

            assertThat(here.restore(there.state, false)).isEqualTo("newer");
        }
    }

    @Test
    void a_value_that_has_expired_on_an_older_disk_gives_way_to_its_successor() {
        there.run(new Action.Put(content("older").withExpiry(wallMillis + 2_500)), Preconditions.NONE);
        here.state = there.state;
        there.put("newer");
        assertThat(here.read()).isEmpty();

        assertThat(here.restore(there.state, false)).isEqualTo("newer");
    }

    @ParameterizedTest
    @CsvSource({
        "put, put",
        "put, transaction",
        "transaction, put",
        "transaction, transaction",
        "many puts, put",
        "put, many puts",
        "many puts, transaction of 0.4"
    })
    void the_proposal_of_an_owner_that_has_missed_a_write_does_not_undo_it(String shared, String missed) {
        here.write(shared, "shared");
        there.state = here.state;
        here.write(missed, "acknowledged");
        there.put("proposed by a rival");
        here.writeNothing();

        assertThat(here.restore(there.state, false)).isEqualTo("acknowledged");
    }

    /** Both sides get a lease for ten seconds, and only the backup has its renewal for a minute. */
    private void renewOnlyInBackup() {
        there.run(new Action.Put(content("holder").withExpiry(wallMillis + 10_000)), Preconditions.NONE);
        here.state = there.state;
        there.run(Change.RENEWAL.asPatch(Bytes.utf8("renewal")).withExpiry(wallMillis + 60_000), IF_PRESENT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_lease_lasts_as_long_as_its_renewal_in_the_backup(boolean hasExpiredHere) {
        renewOnlyInBackup();
        wallMillis += hasExpiredHere ? 20_000 : 0;
        here.read();

        here.restore(there.state, false);

        wallMillis += 20_000;
        assertThat(here.read()).isEqualTo("holder");
        wallMillis += 40_000;
        assertThat(here.read()).isEmpty();
    }

    @Test
    void a_backup_from_before_a_renewal_does_not_shorten_the_lease() {
        renewOnlyInBackup();

        there.restore(here.state, true);

        wallMillis += 20_000;
        assertThat(there.read()).isEqualTo("holder");
    }

    @Test
    void a_renewal_in_the_backup_does_not_revive_a_released_lease() {
        renewOnlyInBackup();
        here.delete();

        assertThat(here.restore(there.state, true)).isEmpty();
    }

    @Test
    void a_proposal_with_the_same_writes_in_another_order_is_a_rival() {
        List.of("shared", "b", "a").forEach(here::put);
        List.of("shared", "a", "b").forEach(there::put);
        here.read();

        assertThat(here.restore(there.state, false)).isEqualTo("a");
    }

    @Test
    void transactions_do_not_push_a_request_out_of_the_memory_of_its_key() {
        here.put("retried");
        IntStream.rangeClosed(1, 200).forEach(i -> here.transact("t" + i));

        here.put("retried");

        assertThat(here.read()).isEqualTo("t200");
    }

    @ParameterizedTest
    @CsvSource({"put, transaction", "transaction, put"})
    void a_proposal_that_has_missed_a_transaction_does_not_undo_it(String first, String second) {
        here.write(first, "first");
        there.state = here.state;
        here.write(second, "second");
        here.transact("committed");
        there.put("lost");
        here.read();

        assertThat(here.restore(there.state, false)).isEqualTo("committed");
    }
}
