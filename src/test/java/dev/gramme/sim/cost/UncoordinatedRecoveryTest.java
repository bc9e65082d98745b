package dev.gramme.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.sim.clients.ForwardingClient;
import dev.gramme.sim.cluster.Tampering;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the checkers with a mutant that recovers transactions as version 0.4 did. */
@Tag("slow")
class UncoordinatedRecoveryTest {
    private static final int MAX_SEEDS = 40;

    @Test
    void the_checkers_notice_owners_that_all_settle_a_slow_transaction() {
        boolean isNoticed = LongStream.rangeClosed(1, MAX_SEEDS)
                .mapToObj(
                        seed -> new CostSimulation(CostCase.LARGE_TRANSACTION, seed, new UncoordinatedRecovery()).run())
                .flatMap(verdict -> verdict.findings().stream())
                .anyMatch(finding -> finding.startsWith(TrafficIsBounded.class.getSimpleName()));

        assertThat(isNoticed)
                .as("one of %d seeds has too much traffic", MAX_SEEDS)
                .isTrue();
    }

    /** No node hears that another one is at work, and timeouts ignore the size. */
    private static final class UncoordinatedRecovery implements Tampering {
        @Override
        public LocalClient transactions(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
                    RequestOptions options = command.options().withTimeoutMillis(RequestOptions.DEFAULT_TIMEOUT_MILLIS);
                    super.get(new GetCommand(command.key(), options, command.memory()), then);
                }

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
