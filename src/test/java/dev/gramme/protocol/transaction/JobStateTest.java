package dev.gramme.protocol.transaction;

import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class JobStateTest {
    @Test
    void a_job_that_may_have_committed_cannot_abandon_its_locks() {
        assertThrows(IllegalStateException.class, () -> JobState.COMMITTING.to(JobState.ABANDONING));
        assertThrows(IllegalStateException.class, () -> JobState.RELEASING.to(JobState.ABANDONING));
    }

    @Test
    void a_job_that_lacks_a_lock_cannot_commit() {
        assertThrows(IllegalStateException.class, () -> JobState.LOCKING.to(JobState.COMMITTING));
        assertThrows(IllegalStateException.class, () -> JobState.ABANDONING.to(JobState.COMMITTING));
    }
}
