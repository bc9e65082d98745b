package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.api.cluster.Explanation;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrillTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            packet-loss    | n1 n2 | The network loses packets of n1, n2 | ""                     | healthy member
            member-down    | n1    | n1 is down                          | ""                     | healthy member
            bad-link       | n1 n2 | n1 can't reach n2                   | ""                     | healthy member
            member-refused | n3    | n3 and n1 refuse each other         | The keys differ.       | false cause
            member-evicted | n3    | n3 is due                           | `remove --force n3`    | may lose data
            bad-link       | n1 n3 | n1 can't reach n3                   | ""                     | ""
            member-down    | n1 n2 | n3 can't reach n1, n2               | ""                     | ""
            packet-loss    | n3    | The network loses packets of n3     | ""                     | ""
            """)
    void only_findings_that_fit_the_fault_pass(
            String rule, String nodes, String title, String observed, String untruth) {
        Finding finding = Finding.of(rule, "warning", List.of(nodes.split(" ")), title, Explanation.of(observed));
        List<String> found = new Drill().fault("n3", "loses packets").untruths(List.of(finding));
        if (untruth.isEmpty()) {
            assertThat(found).isEmpty();
        } else {
            assertThat(found).singleElement().asString().contains(untruth);
        }
    }
}
