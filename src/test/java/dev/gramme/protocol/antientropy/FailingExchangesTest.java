package dev.gramme.protocol.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.TreeReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An exchange that leaves the owners different must not count as complete. */
class FailingExchangesTest {
    private final TwoOwners owners = new TwoOwners(ExchangeLimits.DEFAULT, 1);

    @ParameterizedTest
    @CsvSource({"OVERLOADED, BUSY", "STORAGE_BROKEN, BROKEN", "NOT_OWNER, REFUSED", "OUTDATED, REFUSED"})
    void a_refused_write_repairs_nothing(ReplicaStatus refusal, ExchangeStatus status) {
        owners.a.put("k", 1, 1, "v");
        owners.isLost = Message.ReplicaPut.class::isInstance;
        owners.compare();
        long id = owners.sent(Message.ReplicaPut.class).getFirst().id();
        owners.redeliver(List.of(
                refusal == ReplicaStatus.OUTDATED
                        ? new Message.Outdated(id, 0, PurgeFence.NONE, PurgeFence.NONE)
                        : new Message.ReplicaPutReply(id, refusal)));
        owners.pass(20);

        assertThat(owners.a.exchanged.getFirst().status()).isEqualTo(status);
        assertThat(owners.a.exchanged.getFirst().repairedThere()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_state_that_cannot_be_read_for_the_peer_fails_the_exchange(boolean peerHasKey) {
        owners.a.put("k", 1, 1, "v");
        if (peerHasKey) {
            owners.b.put("k", 2, 1, "w");
        }
        owners.a.areStatesUnreadable = true;

        assertThat(owners.compare().getFirst().status()).isEqualTo(ExchangeStatus.BROKEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_tree_that_is_lost_or_breaks_during_the_exchange_is_not_compared(boolean isBroken) {
        owners.a.put("k", 1, 1, "v");
        owners.b.put("k", 2, 1, "w");
        owners.dropBeforeDelivery = message -> {
            if (message instanceof TreeReply.LeafDigests) {
                owners.a.unreadable = true;
                owners.a.unbuilt = isBroken ? 0 : 1;
            }
            return false;
        };

        assertThat(owners.compare().getFirst().status())
                .isEqualTo(isBroken ? ExchangeStatus.BROKEN : ExchangeStatus.BUSY);
    }

    @Test
    void a_lost_tree_between_two_steps_fails_the_exchange() {
        owners.b.put("k", 2, 1, "v");
        owners.dropBeforeDelivery = message -> {
            owners.a.exchangeGate.open = !(message instanceof Message.StatesPage);
            return false;
        };
        assertThat(owners.compare()).isEmpty();
        owners.a.unbuilt = 1;
        owners.a.exchangeGate.open = true;
        owners.pass(20);

        assertThat(owners.a.exchanged.getFirst().status()).isEqualTo(ExchangeStatus.BUSY);
    }

    @Test
    void an_answer_of_the_wrong_kind_fails_the_exchange() {
        owners.isLost = message -> true;
        owners.compare();
        owners.redeliver(List.of(new Message.ReplicaPutReply(
                owners.sent(RepairRequest.class).getFirst().id(), ReplicaStatus.OK)));
        owners.pass(20);

        assertThat(owners.a.exchanged.getFirst().status()).isEqualTo(ExchangeStatus.REFUSED);
    }
}
