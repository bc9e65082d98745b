package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Register;
import org.junit.jupiter.api.Test;

class AcceptorTest {
    private static final Ballot LOW = new Ballot(1, 7, 1);
    private static final Ballot HIGH = new Ballot(2, 7, 1);

    @Test
    void a_lower_promise_violates_an_invariant() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Acceptor.checkBallots(register(LOW, HIGH), register(LOW, LOW)))
                .withMessageContaining("promised ballot");
    }

    @Test
    void a_lower_accepted_ballot_violates_an_invariant() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Acceptor.checkBallots(register(HIGH, HIGH), register(LOW, HIGH)))
                .withMessageContaining("accepted ballot");
    }

    private static Register register(Ballot accepted, Ballot promised) {
        return new Register(accepted, promised, Bytes.EMPTY);
    }
}
