package dev.gramme.protocol.transaction;

import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class RunStateTest {
    @Test
    void a_run_that_may_have_committed_cannot_abandon_its_locks() {
        assertThrows(IllegalStateException.class, () -> RunState.COMMITTING.to(RunState.ABANDONING));
        assertThrows(IllegalStateException.class, () -> RunState.RELEASING.to(RunState.ABANDONING));
    }

    @Test
    void a_run_that_lacks_a_lock_cannot_commit() {
        assertThrows(IllegalStateException.class, () -> RunState.LOCKING.to(RunState.COMMITTING));
        assertThrows(IllegalStateException.class, () -> RunState.ABANDONING.to(RunState.COMMITTING));
    }
}
