package dev.gramme.testing.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LinePlotTest {
    @Test
    void a_line_goes_through_its_points_on_logarithmic_and_linear_axes() {
        String svg = new LinePlot(
                        "cost", new LinePlot.Axis("keys", 1, 100, true), new LinePlot.Axis("a < b", 0, 10, false))
                .line("ours", List.of(new LinePlot.Point(1, 0), new LinePlot.Point(10, 5), new LinePlot.Point(100, 10)))
                .svg();
        assertThat(svg).contains("d=\"M64.0 294.0L344.0 164.0L624.0 34.0\"", ">ours<", ">a &lt; b<", ">100<");
    }
}
