package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Applications that use a released Java client must still compile and link with this one. Each release's {@code
 * client.txt} has the lines of its {@link ClientListing} that no earlier release has.
 */
class ReleasedClientTest {
    @ParameterizedTest
    @EnumSource(from = "V0_4")
    void the_client_still_has_every_public_declaration_of_a_release(Release release) throws Exception {
        Set<String> today = ClientListing.declarations();

        assertThat(release.lines("client"))
                .filteredOn(declaration -> !today.contains(declaration))
                // No caller depends on a class being final.
                .filteredOn(declaration -> !today.contains(declaration.replace("final class", "class")))
                .as("removed or changed")
                .isEmpty();
    }
}
