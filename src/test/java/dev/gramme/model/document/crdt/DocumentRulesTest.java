package dev.gramme.model.document.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentLimits;
import dev.gramme.model.document.Expiry;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Short histories of two replicas. JSON is written with apostrophes, and T, M, J and P stand for lines of a cart. */
class DocumentRulesTest {
    private final Replica.Clock clock = new Replica.Clock();
    private final Replica one = new Replica(1, clock);
    private final Replica two = new Replica(2, clock);

    private static String json(String text) {
        return text.replaceAll("\\b([TMJP])\\b", "{'sku':'$1'}").replace('\'', '"');
    }

    /** A body that names an operation is a PATCH, and any other a PUT. */
    private static void send(Replica at, String body, ClientContext read) {
        if (body.matches("\\{'(add|append|discard|set|remove|increment)'.*")) {
            at.patch(json(body));
        } else {
            at.put(json(body), read);
        }
    }

    private void sync() {
        one.receive(two);
        two.receive(one);
    }

    private void assertBothShow(String expected) {
        sync();
        assertThat(List.of(one.read(), two.read())).containsOnly(json(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'add':{'/l':[T,M]}}         | {'add':{'/l':[J]}}         | {'l':[T,M,P]}             | {'l':[T,M,J,P]}
            {'add':{'/l':[T,M]}}         | {'add':{'/l':[J]}}         | {'l':[M]}                 | {'l':[M,J]}
            {'add':{'/l':[T,M]}}         | {'l':[T,M,J]}              | {'l':[T,M,P]}             | {'l':[T,M,J,P]}
            {'l':['tea','milk']}         | {'l':['tea','milk','tea']} | {'l':['tea','milk','jam']} | {'l':['tea','milk','jam','tea']}
            {'add':{'/l':[T,M]}}         | {'discard':{'/l':[M]}}     | {'l':[T,M,P]}             | {'l':[T,P]}
            {'l':[T,M]}                  | {'l':[T,M,J]}              | {'l':[T,M,P]}             | {'l':[T,M,J,P]}
            {'l':[41,12]}                | {'l':[45,9]}               | {'l':[60,11]}             | {'l':[60,11]}
            {'l':['a','b','c']}          | {'l':['c','a','b']}        | {'l':['a','b','c'],'x':1} | {'l':['c','a','b'],'x':1}
            {'add':{'/l':['a','b','c']}} | {'l':['c','a','b']}        | {'l':['a','b','c'],'x':1} | {'l':['c','a','b'],'x':1}
            {'add':{'/l':[T,M]}}         | {'l':[M,T]}                | {'l':[T,M],'x':1}         | {'l':[M,T],'x':1}
            {'l':[6,6,1,2]}              | {'discard':{'/l':1}}       | {'discard':{'/l':2}}      | {'l':[6,6]}
            {'l':[6,6.0,1]}              | {'add':{'/l':3}}           | {'discard':{'/l':1}}      | {'l':[6,6.0,3]}
            {'l':['a','b']}              | {'discard':{'/l':'a'}}     | {'discard':{'/l':'b'}}    | {'l':[]}
            {'o':{'a':1,'b':2}}          | {'remove':['/o/a']}        | {'remove':['/o/b']}       | {'o':{}}
            {'append':{'/l':[1,1,2]}}    | {'append':{'/l':3}}        | {'l':[1,2,4]}             | {'l':[1,2,3,4]}
            {'increment':{'/n':8}}       | {'increment':{'/n':2}}     | {'n':9}                   | {'n':11}
            {'n':1.0}                    | {'set':{'/n':5}}           | {'n':1}                   | {'n':5}
            {'increment':{'/o/n':3}}     | {'increment':{'/o/n':1}}   | {'increment':{'/o/n':2}}  | {'o':{'n':6}}
            {'increment':{'/o/n':3}}     | {'set':{'/o/n':1}}         | {'increment':{'/o/n':2}}  | {'o':{'n':3}}
            {'increment':{'/o/n':3}}     | {'remove':['/o/n']}        | {'increment':{'/o/n':2}}  | {'o':{'n':2}}
            {'increment':{'/o/n':3}}     | {'set':{'/o/n':1}}         | {'set':{'/o/n':5}}        | {'o':{'n':5}}
            {'l':[]}                     | {'l':[T]}                  | {'l':[M]}                 | {'l':[T,M]}
            {'l':[T,M]}                  | {'l':[]}                   | {'l':[T,M,P]}             | {'l':[P]}
            {'l':[T,M]}                  | {}                         | {'l':[T,M,P]}             | {'l':[P]}
            {'l':[T,M]}                  | {'l':[M]}                  | {'l':[M,T]}               | {'l':[M]}
            {'l':[T]}                    | {'l':[T,J]}                | {'l':[T,J]}               | {'l':[T,J]}
            {'l':[T]}                    | {'l':[T,7]}                | {'l':[T,M]}               | {'l':[T,7,M]}
            {'l':[{'a':1,'b':2}]}        | {'l':[]}                   | {'l':[{'b':2.0,'a':1}]}   | {'l':[]}
            {'o':{'l':[T]},'x':1}        | {'x':1}                    | {'o':{'l':[T]},'x':2}     | {'x':2}
            {'add':{'/l':[1,2]}}         | {'add':{'/l':3}}           | {'l':[2,4]}               | {'l':[2,3,4]}
            {'l':[1,2]}                  | {'add':{'/l':3}}           | {'l':[1,2,4]}             | {'l':[1,2,4,3]}
            {'append':{'/l':[1,1,2]}}    | {'l':[1,2]}                | {'l':[1,2]}               | {'l':[1,2]}
            {'append':{'/l':[1,1,2]}}    | {'discard':{'/l':2}}       | {'l':[1,1,2],'x':1}       | {'l':[1,1],'x':1}
            {'append':{'/l':[1,2]}}      | {'append':{'/l':3}}        | {'l':[0,1,2]}             | {'l':[0,1,2,3]}
            """)
    void two_clients_that_have_read_the_same_document_keep_what_neither_has_removed(
            String start, String first, String second, String merged) {
        send(one, start, ClientContext.NONE);
        sync();
        ClientContext read = one.context();
        Replica apart = new Replica(3, clock);
        apart.receive(one);
        send(one, first, read);
        send(apart, second, read);
        apart.receive(one);
        assertThat(apart.read()).as("on two sides").isEqualTo(json(merged));

        send(one, second, read);
        assertThat(one.read()).as("at one node").isEqualTo(json(merged));
    }

    @Test
    void the_first_saves_of_two_clients_merge() {
        send(one, "{'l':[T],'logo':'l.png'}", ClientContext.NONE);
        send(one, "{'colour':'blue','l':[M]}", ClientContext.NONE);

        assertBothShow("{'colour':'blue','l':[T,M],'logo':'l.png'}");
    }

    @Test
    void concurrent_values_that_are_not_shown_are_conflicts() {
        one.patch("{'set':{'/a/x':1,'/b':[1,2],'/c':'Eve','/d':7}}");
        two.patch("{'set':{'/a':42,'/b':[3,4],'/c':'Ann','/d':7}}");

        assertBothShow("{'a':{'x':1},'b':[3,4],'c':'Ann','d':7}");
        assertThat(DocumentState.of(one.state).conflicts()).hasToString(json("{/a=[42], /b=[[1,2]], /c=['Eve']}"));
    }

    @Test
    void a_put_whose_read_is_forgotten_is_refused_but_such_a_delete_removes_what_it_has_read() {
        one.window = Replica.remembering(1);
        one.patch("{'set':{'/a':1}}");
        ClientContext read = one.context();
        one.patch("{'set':{'/b':2}}");
        one.patch("{'set':{'/c':3}}");

        assertThatThrownBy(() -> one.put("{'a':5}", read)).hasMessage(RefusedChangeException.OUTDATED);
        one.delete(read);
        assertBothShow("{'b':2,'c':3}");
    }

    @Test
    void a_delete_that_has_read_part_of_a_forgotten_sum_is_refused() {
        one.window = Replica.remembering(1);
        one.patch("{'increment':{'/n':1}}");
        ClientContext read = one.context();
        one.patch("{'increment':{'/n':2}}");
        one.patch("{'increment':{'/n':4}}");

        assertThatThrownBy(() -> one.delete(read)).hasMessage(RefusedChangeException.OUTDATED);
    }

    @Test
    void removed_increments_stay_removed_after_both_sides_have_forgotten_everything() {
        one.window = Replica.remembering(1);
        two.window = one.window;
        one.patch("{'increment':{'/n':100}}");
        sync();
        two.patch("{'remove':['/n']}");
        for (int i = 0; i < 5; i++) {
            one.patch("{'increment':{'/n':1}}");
            two.patch("{'increment':{'/m':1}}");
        }

        assertBothShow("{'m':5,'n':5}");
    }

    @Test
    void a_counter_does_not_grow_with_its_retried_increments() {
        one.window = Replica.remembering(4);
        two.window = one.window;
        int[] sizes = new int[200];
        for (int i = 0; i < sizes.length; i++) {
            two.patch("{'increment':{'/n':1}}", "retried " + i);
            one.patch("{'increment':{'/n':1}}", "retried " + i);
            sync();
            one.patch("{'increment':{'/n':1}}");
            sync();
            sizes[i] = one.storedBytes();
        }

        assertBothShow("{'n':400}");
        assertThat(sizes[199]).isLessThan(sizes[99] + 100);
    }

    @Test
    void a_retry_is_recognised_after_large_values_have_pushed_its_change_out_of_the_journal() {
        one.patch("{'increment':{'/n':1}}", "retried");
        for (int i = 0; i < 5; i++) {
            one.patch("{'set':{'/text':'" + ("" + i).repeat(600_000) + "'}}");
        }
        one.patch("{'increment':{'/n':1}}", "retried");
        two.patch("{'increment':{'/n':1}}", "retried");
        sync();

        assertThat(one.read()).startsWith(json("{'n':1,"));
        assertThat(one.state.siblings())
                .allMatch(version -> version.content().value().size() < 1_300_000);
    }

    @Test
    void a_retry_acts_once_although_large_values_have_filled_the_journals_of_both_sides() {
        for (Replica side : List.of(one, two)) {
            side.patch("{'increment':{'/n':1},'append':{'/l':1}}", "retried");
            side.patch("{'increment':{'/n':10}}");
            for (int i = 0; i < 4; i++) {
                side.patch("{'set':{'/text':'" + ("" + i).repeat(600_000) + "'}}");
            }
            side.patch("{'remove':['/text']}");
        }

        assertBothShow("{'l':[1],'n':21}");
    }

    @Test
    void replaced_values_in_the_journal_never_make_a_document_too_large() {
        for (int actor = 3; actor < 6; actor++) {
            Replica apart = new Replica(actor, clock);
            apart.patch("{'set':{'/hidden':'" + ("" + actor).repeat(1_000_000) + "'}}");
            one.receive(apart);
        }
        two.patch("{'set':{'/hidden':0}}");
        one.receive(two);

        for (int i = 0; i < 3; i++) {
            one.patch("{'set':{'/text':'" + ("" + i).repeat(1_000_000) + "'}}");
            assertThat(one.storedBytes()).isBetween(4_000_000, DocumentLimits.MAX_STORED_BYTES);
        }
    }

    @Test
    void the_stale_tombstone_of_a_purged_document_brings_nothing_into_the_new_one() {
        one.patch("{'set':{'/a':1}}");
        sync();
        two.patch("{'set':{'/b':2}}");
        sync();
        one.delete(one.context());
        sync();
        two.patch("{'set':{'/c':3}}");
        one.state = VersionSet.EMPTY;
        one.patch("{'set':{'/d':4}}");

        assertBothShow("{'c':3,'d':4}");
    }

    @Test
    void a_put_whose_read_has_expired_writes_the_whole_document() {
        one.change(
                Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY).withExpiry(clock.wallMillis + 10),
                ClientContext.NONE,
                true);
        ClientContext read = one.context();
        clock.wallMillis += 10;
        one.put("{'a':1,'b':2}", read);

        assertBothShow("{'a':1,'b':2}");
    }

    @Test
    void a_patch_at_a_node_that_has_never_seen_the_document_shares_its_expiry() {
        long expiresMillis = clock.wallMillis + 10;
        one.change(
                Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY).withExpiry(expiresMillis),
                ClientContext.NONE,
                true);
        two.patch("{'set':{'/b':2}}");

        assertBothShow("{'a':1,'b':2}");
        clock.wallMillis = expiresMillis;
        assertBothShow("");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    void a_renewed_document_survives_one_that_has_begun_later_and_forgotten_its_start(int remembered) {
        one.window = Replica.remembering(remembered);
        two.window = Replica.remembering(1);
        one.patch("{'set':{'/z':0}}");
        one.delete(one.context());
        one.change(
                Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY).withExpiry(clock.wallMillis + 10),
                one.context(),
                true);
        one.change(Change.RENEWAL.asPatch(Bytes.EMPTY).withExpiry(clock.wallMillis + 100), ClientContext.NONE, true);
        clock.wallMillis += 20;
        two.patch("{'increment':{'/n':1}}");
        two.patch("{'increment':{'/n':1}}");

        assertBothShow("{'a':1,'n':2}");
    }

    @ParameterizedTest
    @CsvSource({"true, 1, 1", "true, 100, 1", "true, 100, 100", "false, 1, 1", "false, 100, 1", "false, 100, 100"})
    void a_write_at_a_node_that_has_purged_an_expired_document_does_not_bring_it_back(
            boolean isForced, int rememberedByOld, int rememberedByNew) {
        one.window = Replica.remembering(rememberedByOld);
        two.window = Replica.remembering(rememberedByNew);
        one.patch("{'set':{'/old':1}}");
        Change ending = isForced ? Change.RENEWAL : Change.patch(Replica.utf8("{'set':{'/older':1}}"));
        long millis = isForced ? Expiry.FORCED_MILLIS : clock.wallMillis + 10;
        one.change(ending.asPatch(Bytes.EMPTY).withExpiry(millis), one.context(), true);
        clock.wallMillis += 20;
        two.patch("{'increment':{'/n':1}}");
        two.patch("{'increment':{'/n':1}}");

        assertBothShow("{'n':2}");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void an_update_keeps_the_item_that_a_concurrent_scan_has_expired_although_both_sides_have_forgotten_them(
            boolean isScanAtOne, boolean isScanFirst) {
        Replica scanning = isScanAtOne ? one : two;
        Replica updating = isScanAtOne ? two : one;
        one.patch("{'set':{'/old':1}}");
        sync();
        Action expiry = Change.RENEWAL.asPatch(Bytes.EMPTY).withExpiry(Expiry.FORCED_MILLIS);
        List<Runnable> changes = List.of(
                () -> scanning.change(expiry, scanning.context(), true), () -> updating.patch("{'set':{'/new':2}}"));
        (isScanFirst ? changes : changes.reversed()).forEach(Runnable::run);
        one.forgetAll();
        two.forgetAll();
        assertThat(scanning.read()).isEmpty();

        assertBothShow("{'new':2,'old':1}");
        scanning.patch("{'set':{'/next':3}}");
        assertBothShow("{'new':2,'next':3,'old':1}");
    }

    private void expireAtBoth() {
        one.patch("{'set':{'/old':1}}");
        sync();
        for (Replica scanning : List.of(one, two)) {
            scanning.change(
                    Change.RENEWAL.asPatch(Bytes.EMPTY).withExpiry(Expiry.FORCED_MILLIS), scanning.context(), true);
        }
    }

    @Test
    void an_item_that_two_scans_have_expired_at_once_stays_away() {
        expireAtBoth();

        assertBothShow("");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_client_that_has_seen_either_of_two_forced_expiries_starts_a_new_item(boolean isFirst, boolean isMerged) {
        expireAtBoth();
        Replica asked = isFirst ? one : two;
        ClientContext read = asked.context();
        if (isMerged) {
            sync();
        }
        asked.change(Change.patch(Replica.utf8("{'set':{'/new':2}}")).asPatch(Bytes.EMPTY), read, false);

        assertBothShow("{'new':2}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_update_that_has_seen_neither_of_two_forced_expiries_keeps_the_whole_item(boolean isMerged) {
        one.patch("{'set':{'/older':0}}");
        ClientContext read = one.context();
        expireAtBoth();
        if (isMerged) {
            sync();
        }
        two.change(Change.patch(Replica.utf8("{'set':{'/new':2}}")).asPatch(Bytes.EMPTY), read, false);

        assertBothShow("{'new':2,'old':1,'older':0}");
    }

    @Test
    void listings_find_a_document_that_outlasts_each_of_its_versions() {
        Action.Patch save = Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY);
        one.change(save.withExpiry(clock.wallMillis + 10), ClientContext.NONE, true);
        sync();
        ClientContext read = two.context();
        two.change(Change.RENEWAL.asPatch(Bytes.EMPTY).withExpiry(clock.wallMillis + 100), ClientContext.NONE, true);
        one.patch("{'set':{'/b':2}}");
        two.delete(read);
        clock.wallMillis += 20;

        assertBothShow("{'b':2}");
        assertThat(one.state.unexpired(clock.wallMillis).values()).isEmpty();
        assertThat(Visibility.of(one.state, clock.wallMillis)).isEqualTo(Visibility.UNCERTAIN);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_retry_at_a_node_that_is_cut_off_acts_once_although_a_wrong_clock_has_dated_the_document_ahead(
            boolean isAtFirst, boolean hasConfirmedTime) {
        one.hasConfirmedTime = hasConfirmedTime;
        two.hasConfirmedTime = hasConfirmedTime;
        Replica ahead = isAtFirst ? one : two;
        clock.wallMillis += 2 * RetryWindow.DAY_MILLIS;
        ahead.patch("{'set':{'/a':1}}");
        clock.wallMillis -= 2 * RetryWindow.DAY_MILLIS;
        one.patch("{'increment':{'/n':1}}", "retried");
        two.patch("{'increment':{'/n':1}}", "retried");

        assertBothShow("{'a':1,'n':1}");
    }

    private static Action increment(int amount, String idempotencyKey) {
        return Change.patch(Replica.utf8("{'increment':{'/n':" + amount + "}}")).asPatch(Bytes.utf8(idempotencyKey));
    }

    @Test
    void a_forgotten_resent_increment_is_removed_with_its_twin_if_it_directly_follows_what_was_read() {
        two.window = Replica.remembering(2);
        two.writesOtherKeys = false;
        two.change(increment(10, ""), ClientContext.NONE, false);
        sync();
        two.resend(increment(1, "resent"));
        for (int i = 0; i < 3; i++) {
            two.change(increment(100, ""), ClientContext.NONE, false);
        }
        one.change(increment(1, "resent"), ClientContext.NONE, false);
        one.patch("{'remove':['/n']}");

        assertBothShow("{'n':300}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_removal_that_has_met_a_resent_twin_still_tells_where_to_divide_a_forgotten_run(boolean isForgotten) {
        two.window = Replica.remembering(2);
        two.writesOtherKeys = false;
        two.change(increment(10, ""), ClientContext.NONE, false);
        sync();
        two.resend(increment(1, "resent"));
        one.change(increment(1, "resent"), ClientContext.NONE, false);
        one.patch("{'remove':['/n']}");
        one.receive(two);
        one.patch("{'set':{'/a':1}}");
        if (isForgotten) {
            one.forgetAll();
        }
        for (int i = 0; i < 4; i++) {
            two.change(increment(100, ""), ClientContext.NONE, false);
        }

        assertBothShow("{'a':1,'n':400}");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_forgotten_resent_increment_does_not_count_if_the_other_side_has_passed_it_over(
            boolean isRemoved, boolean isForgotten) {
        two.window = Replica.remembering(2);
        two.change(increment(10, ""), ClientContext.NONE, false);
        one.change(increment(1, "resent"), ClientContext.NONE, false);
        two.resend(increment(1, "resent"));
        one.receive(two);
        one.patch(isRemoved ? "{'remove':['/n']}" : "{'remove':['/other']}");
        if (isForgotten) {
            one.forgetAll();
        }
        for (int i = 0; i < 4; i++) {
            two.change(increment(100, ""), ClientContext.NONE, false);
        }

        assertBothShow(isRemoved ? "{'n':400}" : "{'n':411}");
    }

    @Test
    void an_increment_that_was_passed_over_divides_no_run_after_its_twin_is_forgotten() {
        Replica three = new Replica(3, clock);
        two.writesOtherKeys = false;
        one.change(increment(1, "retried"), ClientContext.NONE, false);
        two.change(increment(10, ""), ClientContext.NONE, false);
        two.change(increment(1, "retried"), ClientContext.NONE, false);
        sync();
        for (int i = 0; i < 33; i++) {
            Action other = Change.patch(Replica.utf8("{'set':{'/a':1}}")).asPatch(Bytes.utf8("other" + i));
            one.change(other, ClientContext.NONE, false);
            three.change(other, ClientContext.NONE, false);
        }
        one.receive(three);
        two.receive(one);
        two.patch("{'set':{'/a':1}}");
        two.forgetAll();
        two.change(increment(100, ""), ClientContext.NONE, false);
        two.forgetAll();
        one.patch("{'remove':['/n']}");

        assertBothShow("{'a':1,'n':100}");
    }

    @Test
    void the_attempt_that_counts_is_removed_by_a_replica_that_has_seen_only_the_resent_one() {
        Replica three = new Replica(3, clock);
        one.window = Replica.remembering(2);
        one.patch("{'set':{'/a':1}}");
        one.change(increment(1, "resent"), ClientContext.NONE, false);
        two.resend(increment(1, "resent"));
        three.receive(two);
        sync();
        for (int i = 0; i < 3; i++) {
            one.change(increment(100, ""), ClientContext.NONE, false);
        }
        three.patch("{'remove':['/n']}");
        one.receive(three);

        assertBothShow("{'a':1,'n':300}");
    }

    @Test
    void a_resent_increment_is_erased_after_its_removal_although_the_counter_has_begun_again() {
        one.window = Replica.remembering(2);
        one.resend(increment(7, "resent"));
        one.patch("{'remove':['/n']}");
        for (int i = 0; i < 4; i++) {
            one.change(increment(1, ""), ClientContext.NONE, false);
        }
        assertThat(one.document().pastIncrements.all()).hasSize(1);

        long laterMillis = clock.wallMillis + RetryWindow.DAY_MILLIS;
        one.state = RemovedFields.forget(one.state, ConflictPolicy.MERGE, laterMillis, laterMillis);

        assertThat(one.document().pastIncrements.all()).isEmpty();
        assertThat(one.read()).isEqualTo(json("{'n':4}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'set':{'/l':['x']}} | {'remove':['/z']} | {'set':{'/l':[1,2]}}     | {'l':[1,2]}
            {'set':{'/v':['x']}} | {'remove':['/z']} | {'set':{'/v':'x'}}       | {'v':'x'}
            {'set':{'/v':['x']}} | {'remove':['/z']} | {'set':{'/v':['y','x']}} | {'v':['y','x']}
            {'set':{'/n':5}}     | {'remove':['/n']} | {'increment':{'/n':1}}   | {'n':1}
            """)
    void what_has_replaced_a_resent_change_stays_when_both_sides_have_forgotten_it(
            String resent, String next, String last, String expected) {
        Action change = Change.patch(Replica.utf8(resent)).asPatch(Bytes.utf8("resent"));
        one.resend(change);
        two.resend(change);
        two.patch(next);
        two.patch(last);
        one.forgetAll();
        two.forgetAll();

        assertBothShow(expected);
    }

    @Test
    void a_resent_element_stays_discarded_although_an_equal_one_was_appended_later() {
        one.patch("{'set':{'/v':['a']}}");
        sync();
        Action change = Change.patch(Replica.utf8("{'add':{'/v':'x'}}")).asPatch(Bytes.utf8("resent"));
        one.resend(change);
        two.resend(change);
        two.patch("{'discard':{'/v':'x'}}");
        two.patch("{'append':{'/v':'x'}}");
        one.forgetAll();
        two.forgetAll();

        assertBothShow("{'v':['a','x']}");
    }

    @Test
    void a_path_with_half_of_a_surrogate_pair_does_not_name_the_field_with_a_question_mark() {
        one.patch("{'set':{'/?':1}}");

        assertThatThrownBy(() -> one.patch("{'remove':['/\\ud800']}")).hasMessageContaining("surrogate");
    }

    /** A forgotten twin has left only its receipt, as when large values have filled the journal. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_resent_change_that_a_replica_has_forgotten_acts_once_and_is_removed_with_its_twin(
            boolean isRemoved, boolean isTwinForgotten) {
        Action change = Change.patch(Replica.utf8("{'increment':{'/o/n':1},'append':{'/o/l':'x'}}"))
                .asPatch(Bytes.utf8("resent"));
        two.window = Replica.remembering(2);
        two.patch("{'increment':{'/o/n':10}}");
        two.resend(change);
        two.patch("{'increment':{'/o/n':100}}");
        two.patch("{'increment':{'/o/n':1000}}");
        one.change(change, ClientContext.NONE, false);
        one.patch(isRemoved ? "{'remove':['/o']}" : "{'remove':['/other']}");
        if (isTwinForgotten) {
            one.forgetAll();
        }

        assertBothShow(isRemoved ? "{'o':{'n':1110}}" : "{'o':{'l':['x'],'n':1111}}");
    }

    @Test
    void a_late_attempt_in_the_form_of_the_previous_release_does_not_outlive_the_delete_of_its_resent_twin() {
        Action change = Change.patch(Replica.utf8("{'increment':{'/n':4},'add':{'/l':'x'}}"))
                .asPatch(Bytes.utf8("resent"));
        one.isOfPreviousRelease = true;
        one.change(change, ClientContext.NONE, false);
        two.window = Replica.remembering(2);
        two.resend(change);
        two.patch("{'increment':{'/n':1}}");
        two.delete(two.context());

        assertBothShow("");
    }

    @Test
    void attempts_are_within_a_day_if_the_clock_of_one_agrees_with_the_stamp_of_the_other() {
        long day = HybridLogicalClock.firstOf(RetryWindow.DAY_MILLIS);
        long dayMinutes = TimeUnit.DAYS.toMinutes(1);
        Receipt ahead = new Receipt(7, (short) 0, new Stamp(new Dot(1, 1), 12 * day), 2 * dayMinutes);

        assertThat(ahead.isWithinDayOf(new Receipt(7, (short) 0, new Stamp(new Dot(2, 1), 10 * day), 5 * dayMinutes)))
                .isTrue();
        assertThat(ahead.isWithinDayOf(new Receipt(7, (short) 0, new Stamp(new Dot(2, 1), 8 * day), 5 * dayMinutes)))
                .isFalse();
    }

    @Test
    void a_retry_of_a_document_that_is_dated_ahead_acts_once_although_both_sides_keep_only_its_receipt() {
        clock.wallMillis += 2 * RetryWindow.DAY_MILLIS;
        one.patch("{'set':{'/a':1}}");
        clock.wallMillis -= 2 * RetryWindow.DAY_MILLIS;
        one.patch("{'increment':{'/n':1}}", "retried");
        two.patch("{'increment':{'/n':1}}", "retried");
        List<Document> sides = List.of(one.document(), two.document());
        sides.forEach(Document::forgetAll);

        Document merged =
                Merge.of(DocumentCodec.decode(DocumentCodec.encode(sides.getFirst())), sides.getLast(), List.of());

        assertThat(Shown.of(merged.root).json()).isEqualTo(json("{'a':1,'n':1}"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_idempotency_key_stands_for_another_change_after_a_day(boolean hasConfirmedTime) {
        one.hasConfirmedTime = hasConfirmedTime;
        two.hasConfirmedTime = hasConfirmedTime;
        one.patch("{'increment':{'/n':1}}", "daily");
        clock.wallMillis += RetryWindow.DAY_MILLIS;
        two.patch("{'increment':{'/n':1}}", "daily");

        assertBothShow("{'n':2}");
    }

    @Test
    void a_late_change_does_not_shorten_the_expiry_that_a_forgotten_renewal_has_promised() {
        two.window = Replica.remembering(1);
        one.window = two.window;
        Action.Patch save = Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY);
        one.change(save.withExpiry(clock.wallMillis + 1_000), ClientContext.NONE, true);
        sync();
        one.change(save.withExpiry(clock.wallMillis + 10), one.context(), true);
        two.change(Change.RENEWAL.asPatch(Bytes.EMPTY).withExpiry(clock.wallMillis + 100), ClientContext.NONE, true);
        two.patch("{'set':{'/b':2}}");

        sync();
        clock.wallMillis += 50;

        assertBothShow("{'a':1,'b':2}");
    }

    @Test
    void a_late_change_does_not_shorten_the_expiry_of_a_document_that_a_forgotten_change_has_emptied() {
        two.window = Replica.remembering(1);
        Action.Patch early = Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY);
        one.change(early.withExpiry(clock.wallMillis + 10), ClientContext.NONE, true);
        Action.Patch late = Change.put(Replica.utf8("{'b':2}")).asPatch(Bytes.EMPTY);
        two.change(late.withExpiry(clock.wallMillis + 100), ClientContext.NONE, true);
        two.change(Change.DELETE.asPatch(Bytes.EMPTY), two.context(), false);
        two.patch("{'set':{'/c':3}}");

        sync();
        clock.wallMillis += 50;

        assertBothShow("{'a':1,'c':3}");
    }

    @Test
    void a_late_change_that_has_begun_the_document_keeps_its_expiry() {
        two.window = Replica.remembering(1);
        one.window = two.window;
        one.patch("{'set':{'/a':1}}");
        Action.Patch expiring = Change.patch(Replica.utf8("{'set':{'/b':2}}")).asPatch(Bytes.EMPTY);
        two.change(expiring.withExpiry(clock.wallMillis + 10), ClientContext.NONE, false);
        two.patch("{'set':{'/c':3}}");
        two.receive(one);
        clock.wallMillis += 50;

        assertBothShow("{'a':1,'b':2,'c':3}");
    }

    @Test
    void a_resent_renewal_holds_although_its_forgotten_attempt_has_found_no_document() {
        Action.Patch save = Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY);
        one.change(save.withExpiry(clock.wallMillis + 10), ClientContext.NONE, true);
        one.forgetAll();
        Action renewal = Change.RENEWAL.asPatch(Bytes.utf8("renewal")).withExpiry(clock.wallMillis + 100);
        two.resend(renewal);
        one.resend(renewal);
        two.forgetAll();

        sync();
        clock.wallMillis += 50;

        assertBothShow("{'a':1}");
    }

    @Test
    void a_resent_renewal_does_not_overrule_a_change_that_has_followed_its_forgotten_attempt() {
        Action.Patch save = Change.put(Replica.utf8("{'a':1}")).asPatch(Bytes.EMPTY);
        one.change(save.withExpiry(clock.wallMillis + 10), ClientContext.NONE, true);
        sync();
        Action renewal = Change.RENEWAL.asPatch(Bytes.utf8("renewal")).withExpiry(clock.wallMillis + 100);
        two.resend(renewal);
        two.change(save.withExpiry(clock.wallMillis + 10), two.context(), true);
        two.forgetAll();
        one.resend(renewal);

        sync();
        clock.wallMillis += 50;

        assertBothShow("");
    }

    @Test
    void a_long_array_that_a_put_replaces_is_remembered_as_one_value() {
        String numbers = "[" + "7,".repeat(20_000) + "7]";
        one.put(numbers, ClientContext.NONE);
        one.put("[1,2]", one.context());

        assertThat(one.storedBytes()).isLessThan(numbers.length() + 500);
    }

    @Test
    void many_deeply_nested_objects_are_refused_in_one_request_and_over_several() {
        assertThatThrownBy(() -> Change.patch(Replica.utf8(deepFields(0, 50)))).hasMessageContaining("too many nested");

        one.patch(deepFields(0, 25));
        assertThatThrownBy(() -> one.patch(deepFields(25, 50))).hasMessageContaining("too many nested");
    }

    private static String deepFields(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> "'/" + i + "/a".repeat(400) + "':1")
                .collect(Collectors.joining(",", "{'set':{", "}}"));
    }

    @Test
    void names_that_need_escapes_and_deep_paths_survive_the_stored_form() {
        String document = "{\"\":{\"\\\"q\\\\\":\"\\n\",\"😀\":1,\"😁\":[\"\"]},\"a\":" + "{\"a\":".repeat(400) + "1"
                + "}".repeat(401);
        one.put(document, ClientContext.NONE);
        ClientContext read = one.context();
        one.delete(read);
        one.put(document, read);
        assertBothShow("");

        one.put(document, one.context());
        two.patch("{'set':{'/z':0}}");
        assertBothShow(document.substring(0, document.length() - 1) + ",'z':0}");
    }
}
