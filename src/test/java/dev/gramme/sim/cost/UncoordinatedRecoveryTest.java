package dev.gramme.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.LocalClient;
import dev.gramme.sim.Tampering;
import dev.gramme.sim.clients.ForwardingClient;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the checkers with a mutant that recovers transactions as version 0.4 did. */
@Tag("slow")
class UncoordinatedRecoveryTest {
    @Test
    void the_checkers_notice_owners_that_all_settle_a_slow_transaction() {
        CostSimulation.Verdict verdict =
                new CostSimulation(CostCase.LARGE_TRANSACTION, 1, new UncoordinatedRecovery()).run();

        assertThat(verdict.findings())
                .as(verdict.figures())
                .anyMatch(finding -> finding.startsWith(TrafficIsBounded.class.getSimpleName()));
    }

    /** No node hears that another one is at work, and timeouts ignore the size. */
    private static final class UncoordinatedRecovery implements Tampering {
        @Override
        public LocalClient transactions(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    super.put(command.withTimeoutMillis(RequestOptions.DEFAULT_TIMEOUT_MILLIS), then);
                }
            };
        }

        @Override
        public boolean sendsHeartbeats() {
            return false;
        }
    }
}
