package dev.gramme.runtime.graal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.runtime.graal.HotMethods.Heat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HotMethodsTest {
    private static final String SIGNATURE = "_07cIYxshIPFV2cCsvyP0JC";

    @ParameterizedTest
    @CsvSource({
        "Cells_copy, HOT",
        "Cells, HOT",
        "Cells$$L29219fab_run, HOT",
        "Cells_free, WARM",
        "Cells$Slab_copy, COLD",
        "Pool__take_one, HOT",
        "Pool, WARM"
    })
    void a_symbol_is_found_without_its_hashes(String name, Heat heat) {
        HotMethods hot = new HotMethods("# A comment.\nCells copy new run\nPool _take_one\n");

        assertThat(hot.heatOf(name + SIGNATURE)).isEqualTo(heat);
    }

    @Test
    void the_recorded_list_has_the_path_of_a_request() {
        assertThat(HotMethods.recorded().heatOf("DataPlane_handle" + SIGNATURE)).isEqualTo(Heat.HOT);
    }
}
