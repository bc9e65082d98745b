package dev.gramme.protocol.core.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import org.junit.jupiter.api.Test;

class UnsentChangesTest {

    @Test
    void a_node_that_does_not_know_the_stream_keeps_its_changes() {
        BucketProperties plain = BucketProperties.defaults("b", 3);
        Version value = new Version(new Dot(7, 1), 1, Content.value(Bytes.utf8("v"), ""));
        UnsentChanges unsent = new UnsentChanges(VersionSet.EMPTY, plain.withStream(new ChangeStream(true, 1, 5)));
        unsent.add(new ValueChange(new Dot(7, 2), 0, false, value, value));
        VersionSet state = Register.proposed(new Ballot(1, 7, 1), value, Bytes.EMPTY, null, unsent.encode());

        assertThat(new UnsentChanges(state, plain.at(4)).encode()).isEqualTo(unsent.encode());
        assertThat(new UnsentChanges(state, plain.at(6)).encode()).isEqualTo(Bytes.EMPTY);
    }
}
