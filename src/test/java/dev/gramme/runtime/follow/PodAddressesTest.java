package dev.gramme.runtime.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PodAddressesTest {
    private static final String POD = "gramme-1.gramme-nodes";
    private static final String CACHED = "127.0.0.9";

    private final FakeApiServer api = new FakeApiServer();
    private long nowNanos;
    private final PodAddresses addresses =
            new PodAddresses(api, "gramme", host -> List.of(InetAddress.getByName(CACHED)), () -> nowNanos);

    @ParameterizedTest
    @CsvSource({"127.0.0.2, 127.0.0.2", "::1, 0:0:0:0:0:0:0:1"})
    void a_recreated_pod_is_found_while_dns_has_its_old_address(String podIp, String found) throws Exception {
        runsAt(podIp);

        assertThat(find(POD)).isEqualTo(found);
    }

    @Test
    void a_pod_without_an_address_is_not_dialled_at_its_old_one() {
        api.answer("gramme-1", 404, "{'details': {'name': 'gramme-1'}}");
        assertThatThrownBy(() -> find(POD)).hasMessage("there is no pod gramme-1");

        runsAt("");
        assertThatThrownBy(() -> find(POD)).hasMessage("the pod gramme-1 has not started yet");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gramme-nodes", "other-1.gramme-nodes", "gramme-1.site-b", "gramme-1.gramme-nodes.site-b"})
    void dns_answers_for_other_names(String host) throws Exception {
        runsAt("127.0.0.2");

        assertThat(find(host)).isEqualTo(CACHED);
    }

    @Test
    void dns_answers_if_the_role_does_not_allow_the_lookup() throws Exception {
        assertThat(find(POD)).isEqualTo(CACHED);
    }

    @Test
    void an_api_server_that_is_down_delays_only_one_lookup() throws Exception {
        runsAt("127.0.0.2");
        api.isDown = true;

        assertThat(List.of(find(POD), find(POD))).containsOnly(CACHED);
        assertThat(api.requests).hasSize(1);

        api.isDown = false;
        nowNanos += PodAddresses.PAUSE.toNanos();
        assertThat(find(POD)).isEqualTo("127.0.0.2");
    }

    private void runsAt(String podIp) {
        api.answer("gramme-1", 200, "{'spec': {'subdomain': 'gramme-nodes'}, 'status': {'podIP': '" + podIp + "'}}");
    }

    private String find(String host) throws UnknownHostException {
        return addresses.find(host).getFirst().getHostAddress();
    }
}
