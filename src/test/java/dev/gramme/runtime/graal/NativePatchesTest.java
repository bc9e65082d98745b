package dev.gramme.runtime.graal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NativePatchesTest {
    @ParameterizedTest
    @CsvSource({
        "25.0.2, GraalVM CE, true, true",
        "25.0.4.0-Final, Mandrel, true, true",
        "25.0.5.0-Final, Mandrel, true, false",
        "25.0.4, Oracle GraalVM, true, false",
        "25.0.21, Mandrel, true, false",
        "23.1.8.0-Final, Mandrel, true, false",
        "25.1.2, GraalVM CE, false, false",
        "dev, '', false, false"
    })
    void the_collector_is_patched_only_in_known_versions(
            String version, String vendor, boolean policy, boolean arrays) {
        List<String> patches = NativePatches.supportedBy(version, vendor);

        assertThat(patches.contains(NativePatches.GC_POLICY)).isEqualTo(policy);
        assertThat(patches.contains(NativePatches.LARGE_ARRAYS)).isEqualTo(arrays);
    }

    @ParameterizedTest
    @ValueSource(strings = {"release.yml", "test.yml"})
    void the_workflows_pin_a_version_that_gets_all_patches(String workflow) throws IOException {
        String text = Files.readString(Path.of(".github/workflows", workflow));

        assertThat(Pattern.compile("distribution: mandrel\\s+(?:version: mandrel-)?(\\S+)")
                        .matcher(text)
                        .results())
                .isNotEmpty()
                .allSatisfy(step -> assertThat(NativePatches.supportedBy(step.group(1), "Mandrel"))
                        .contains(NativePatches.GC_POLICY, NativePatches.LARGE_ARRAYS));
    }
}
