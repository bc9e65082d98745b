package dev.gramme.testing.figures;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws lines as SVG, with a legend at the end of each line. */
public final class LinePlot {
    /** A point of a line, in the units of the axes. */
    public record Point(double x, double y) {}

    /** @param isLogarithmic then each tick is a power of ten */
    public record Axis(String label, double from, double to, boolean isLogarithmic) {
        private double share(double value) {
            double share =
                    isLogarithmic ? Math.log10(value / from) / Math.log10(to / from) : (value - from) / (to - from);
            return Math.clamp(share, 0, 1);
        }

        private List<Double> ticks() {
            List<Double> ticks = new ArrayList<>();
            if (isLogarithmic) {
                for (double tick = from; tick <= to * 1.001; tick *= 10) {
                    ticks.add(tick);
                }
            } else {
                double step = step((to - from) / 6);
                for (double tick = Math.ceil(from / step) * step; tick <= to + step / 1_000; tick += step) {
                    ticks.add(tick);
                }
            }
            return ticks;
        }

        /** Returns the next of 1, 2, 5, 10, 20 and so on. */
        private static double step(double least) {
            double power = Math.pow(10, Math.floor(Math.log10(least)));
            double rest = least / power;
            return power * (rest <= 1 ? 1 : rest <= 2 ? 2 : rest <= 5 ? 5 : 10);
        }
    }

    private record Line(String name, List<Point> points) {}

    private record Band(String name, double from, double to) {}

    private static final int WIDTH = 560;
    private static final int HEIGHT = 260;
    private static final int LEFT = 64;
    private static final int TOP = 34;
    private static final int RIGHT = 170;
    private static final int BELOW = 48;
    /** Distinct also for colour-blind readers (Okabe and Ito 2008). */
    private static final List<String> COLOURS = List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#666666");

    private final String title;
    private final Axis x;
    private final Axis y;
    private final List<Line> lines = new ArrayList<>();
    private final List<Band> bands = new ArrayList<>();
    private final StringBuilder out = new StringBuilder();

    public LinePlot(String title, Axis x, Axis y) {
        this.title = title;
        this.x = x;
        this.y = y;
    }

    public LinePlot line(String name, List<Point> points) {
        lines.add(new Line(name, List.copyOf(points)));
        return this;
    }

    /** Marks a range of the x axis. */
    public LinePlot shade(String name, double from, double to) {
        bands.add(new Band(name, from, to));
        return this;
    }

    public String svg() {
        return document(1, draw());
    }

    /** Returns one picture with the plots below each other. */
    public static String stacked(List<LinePlot> plots) {
        StringBuilder groups = new StringBuilder();
        for (int i = 0; i < plots.size(); i++) {
            groups.append("<g transform=\"translate(0 " + i * (TOP + HEIGHT + BELOW) + ")\">\n")
                    .append(plots.get(i).draw())
                    .append("</g>\n");
        }
        return document(plots.size(), groups.toString());
    }

    private static String document(int plots, String elements) {
        return String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %1$d %2$d\" font-family=\"sans-serif\""
                        + " font-size=\"12\">\n<rect width=\"%1$d\" height=\"%2$d\" fill=\"white\"/>\n%3$s</svg>\n",
                LEFT + WIDTH + RIGHT,
                plots * (TOP + HEIGHT + BELOW),
                elements);
    }

    private String draw() {
        out.setLength(0);
        for (Band band : bands) {
            add(
                    "<path d=\"M%.1f %dv%dH%.1fV%dz\" fill=\"#f0f0f0\"/>\n",
                    atX(band.from), TOP, HEIGHT, atX(band.to), TOP);
            text(atX((band.from + band.to) / 2), TOP - 4, "middle", "#666666", band.name);
        }
        text(LEFT, 18, "start", "#222222", title);
        for (double tick : y.ticks()) {
            double at = atY(tick);
            add("<path d=\"M%d %.1fH%d\" stroke=\"#dddddd\"/>\n", LEFT, at, LEFT + WIDTH);
            text(LEFT - 6, at + 4, "end", "#666666", number(tick));
        }
        for (double tick : x.ticks()) {
            text(atX(tick), TOP + HEIGHT + 18, "middle", "#666666", number(tick));
        }
        text(LEFT + WIDTH / 2.0, TOP + HEIGHT + 38, "middle", "#222222", x.label);
        add(
                "<text transform=\"translate(14 %d) rotate(-90)\" text-anchor=\"middle\" fill=\"#222222\">%s</text>\n",
                TOP + HEIGHT / 2, escaped(y.label));
        drawLines();
        return out.toString();
    }

    private void drawLines() {
        List<Double> taken = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            String colour = COLOURS.get(i % COLOURS.size());
            StringBuilder path = new StringBuilder();
            for (Point point : line.points) {
                path.append(String.format(
                        Locale.ROOT, "%s%.1f %.1f", path.isEmpty() ? "M" : "L", atX(point.x), atY(point.y)));
            }
            add("<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>\n", path, colour);
            double at = atY(line.points.getLast().y) + 4;
            while (isTaken(taken, at)) {
                at += 1;
            }
            taken.add(at);
            text(atX(line.points.getLast().x) + 8, at, "start", colour, line.name);
        }
    }

    private static boolean isTaken(List<Double> taken, double at) {
        return taken.stream().anyMatch(other -> Math.abs(other - at) < 14);
    }

    private double atX(double value) {
        return LEFT + WIDTH * x.share(value);
    }

    private double atY(double value) {
        return TOP + HEIGHT * (1 - y.share(value));
    }

    private static String number(double value) {
        return value >= 10 || value == Math.rint(value)
                ? String.format(Locale.ROOT, "%,.0f", value)
                : String.format(Locale.ROOT, "%.2g", value);
    }

    private void text(double atX, double atY, String anchor, String colour, String text) {
        add(
                "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\">%s</text>\n",
                atX, atY, anchor, colour, escaped(text));
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    private void add(String format, Object... arguments) {
        out.append(String.format(Locale.ROOT, format, arguments));
    }
}
