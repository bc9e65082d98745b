package dev.gramme.it.measurements.sick;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Draws the 99.9th percentiles as SVG: a panel for each kind of request, with a dot for each row and build. */
final class TailPlot {
    private static final int LEFT = 205;
    private static final int PANEL = 128;
    private static final int GAP = 16;
    private static final int LINE = 20;
    private static final int WIDTH = LEFT + Kind.values().length * (PANEL + GAP);
    private static final List<String> DECADES = List.of("1", "10", "100", "1,000");
    private static final String NOW = "#0072b2";
    private static final String BEFORE = "#d55e00";

    private final StringBuilder out = new StringBuilder();

    private TailPlot() {}

    static String svg(Collection<Row> rows) {
        TailPlot plot = new TailPlot();
        plot.text(10, 20, "font-size='14'", "99.9th percentile of latency in ms, while one of six nodes…");
        plot.legend(rows.stream().anyMatch(Row::isBefore));
        int middle = plot.section(
                52,
                "HTTP, to the other five",
                rows.stream().filter(row -> !row.usesClient()).toList());
        int end = plot.section(
                middle + 30,
                "Java client",
                rows.stream().filter(Row::usesClient).toList());
        return "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + WIDTH + ' ' + (end + 10)
                + "' font-family='sans-serif' font-size='12' fill='#222222'>\n"
                + "<rect width='100%' height='100%' fill='white'/>\n" + plot.out + "</svg>\n";
    }

    private void legend(boolean hasBefore) {
        if (hasBefore) {
            dot(WIDTH - 330, 16, true);
            text(WIDTH - 320, 20, "", "before");
            dot(WIDTH - 255, 16, false);
            text(WIDTH - 245, 20, "", "now");
        }
        promise(WIDTH - 190, 8, 24);
        text(WIDTH - 182, 20, "", "Dynamo's promise: 300 ms");
    }

    /** Returns where the section ends. */
    private int section(int top, String title, List<Row> rows) {
        List<Sickness> lines = rows.stream().map(Row::sickness).distinct().toList();
        int bottom = top + 8 + lines.size() * LINE;
        text(10, top, "font-weight='bold'", title);
        lines.forEach(line -> text(10, top + 22 + lines.indexOf(line) * LINE, "", line.label));
        for (Kind kind : Kind.values()) {
            List<Row> measured = rows.stream()
                    .filter(row -> row.latencies().containsKey(kind))
                    .toList();
            if (!measured.isEmpty()) {
                panel(kind, top, bottom);
                lines.forEach(line -> dots(
                        kind,
                        top + 18 + lines.indexOf(line) * LINE,
                        measured.stream().filter(row -> row.sickness() == line).toList()));
            }
        }
        return bottom + 14;
    }

    private void panel(Kind kind, int top, int bottom) {
        text(x(kind, 100), top, "text-anchor='middle'", kind.label);
        add("<path d='M%.1f %dh%dV%dh-%dz' fill='#f2f2f2'/>", x(kind, 1), top + 8, PANEL, bottom, PANEL);
        for (int i = 0; i < DECADES.size(); i++) {
            double at = x(kind, Math.pow(10, i));
            add("<path d='M%.1f %dV%d' stroke='white'/>", at, top + 8, bottom);
            text(at, bottom + 14, "text-anchor='middle' font-size='10' fill='#666666'", DECADES.get(i));
        }
        promise(x(kind, 300), top + 8, bottom);
    }

    private void dots(Kind kind, int y, List<Row> builds) {
        List<Double> at = builds.stream()
                .map(row -> x(kind, row.latencies().get(kind).p999()))
                .toList();
        if (at.size() > 1) {
            add("<path d='M%.1f %dH%.1f' stroke='#999999'/>", at.getFirst(), y, at.getLast());
        }
        for (int i = 0; i < at.size(); i++) {
            dot(at.get(i), y, builds.get(i).isBefore());
        }
    }

    private static double x(Kind kind, double millis) {
        return LEFT + kind.ordinal() * (PANEL + GAP) + PANEL * Math.clamp(Math.log10(millis) / DECADES.size(), 0, 1);
    }

    private void promise(double x, int top, int bottom) {
        add("<path d='M%.1f %dV%d' stroke='#666666' stroke-dasharray='3 3'/>", x, top, bottom);
    }

    private void dot(double x, int y, boolean isBefore) {
        add(
                "<circle cx='%.1f' cy='%d' r='4' fill='%s' stroke='%s' stroke-width='1.5'/>",
                x, y, isBefore ? "white" : NOW, isBefore ? BEFORE : NOW);
    }

    private void text(double x, int y, String attributes, String text) {
        add("<text x='%.1f' y='%d' %s>%s</text>", x, y, attributes, text);
    }

    private void add(String format, Object... arguments) {
        out.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
