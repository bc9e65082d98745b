package dev.gramme.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.GrowingDocument;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.ReplacedWrites;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.StateDelta;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class StateDeltasTest {
    private static final long WRITE_MILLIS = 1_800_000_000_000L;
    private static final VersionSet FIRST = GrowingDocument.next(VersionSet.EMPTY, 1, WRITE_MILLIS);
    private static final VersionSet SECOND = GrowingDocument.next(FIRST, 2, WRITE_MILLIS);

    @Test
    void a_delta_never_yields_a_state_other_than_the_one_that_was_written() {
        StateDelta delta = deltaOf(FIRST, SECOND);
        Bytes otherEdits =
                deltaOf(FIRST, GrowingDocument.next(FIRST, 3, WRITE_MILLIS)).edits();
        StateDelta altered =
                new StateDelta(delta.baseDigest(), delta.digest(), delta.accepted(), delta.promised(), otherEdits);

        assertThat(StateDeltas.apply(delta, FIRST)).isEqualTo(SECOND);
        assertThat(StateDeltas.apply(altered, FIRST)).isNull();
    }

    /** Otherwise a replay would take a lost base for a file that is ahead of its log, and report no loss. */
    @Test
    void a_state_that_lacks_the_new_sibling_does_not_supersede_its_delta() {
        Version sibling = new Version(new Dot(2, 1), FIRST.latestTime() + 1, Content.delete());
        VersionSet both = FIRST.put(CausalContext.EMPTY, sibling);

        assertThat(deltaOf(FIRST, both).isSupersededBy(FIRST)).isFalse();
        assertThat(deltaOf(FIRST, both).isSupersededBy(both)).isTrue();
    }

    @Test
    void a_change_that_the_digest_does_not_show_is_sent_whole() {
        VersionSet remembering = new VersionSet(
                SECOND.context(),
                SECOND.siblings(),
                ReplacedWrites.NONE.with(new ReplacedWrite(7, FIRST.latestTime(), new Dot(1, 1), 9)));

        assertThat(StateDeltas.ofVersions(remembering.withoutValueDigests(), remembering))
                .isNull();
    }

    @Test
    void a_base_with_a_stub_has_no_delta_because_its_digest_is_that_of_other_bytes() {
        VersionSet whole = withSibling(withSibling(VersionSet.EMPTY, 1, WRITE_MILLIS), 2, 0);
        VersionSet stubbed = Stub.inPlaceOfExpired(whole, WRITE_MILLIS);

        assertThat(StateDeltas.ofVersions(whole, withSibling(whole, 3, 0))).isNotNull();
        assertThat(StateDeltas.ofVersions(stubbed, withSibling(stubbed, 3, 0))).isNull();
    }

    private static VersionSet withSibling(VersionSet state, int number, long expiresMillis) {
        Content value = Content.value(Bytes.utf8(String.valueOf(number).repeat(5_000)), "text/plain");
        return state.put(CausalContext.EMPTY, new Version(new Dot(1, number), number, value.withExpiry(expiresMillis)));
    }

    @Test
    void only_a_vote_that_the_stored_state_has_passed_is_no_loss() {
        Ballot ballot = new Ballot(5, 1, 1);
        VersionSet earlier = voted(new Ballot(4, 1, 1));
        StateDelta vote = StateDeltas.naming(voted(ballot));

        assertThat(vote.isSupersededBy(earlier)).isFalse();
        assertThat(vote.isSupersededBy(Register.promising(earlier, vote.promised())))
                .isFalse();
        assertThat(vote.isSupersededBy(voted(ballot))).isTrue();
        assertThat(vote.isSupersededBy(voted(new Ballot(6, 1, 1)))).isTrue();
    }

    private static VersionSet voted(Ballot ballot) {
        return Register.proposed(ballot, FIRST.siblings().getFirst(), Bytes.EMPTY, null, Bytes.EMPTY);
    }

    private static StateDelta deltaOf(VersionSet base, VersionSet state) {
        return Objects.requireNonNull(StateDeltas.ofVersions(base, state));
    }
}
