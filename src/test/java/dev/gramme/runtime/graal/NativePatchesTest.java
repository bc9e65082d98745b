package dev.gramme.runtime.graal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativePatchesTest {
    @ParameterizedTest
    @CsvSource({
        "25.0.2, GraalVM CE, true, true",
        "25.0.4.0-Final, Mandrel, true, true",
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
}
