package dev.gramme.tools.input;

import dev.gramme.tools.input.CsvLayoutDetector.Row;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the delimiter of a table whose columns are named by {@code --columns}, or else by their numbers. */
final class HeaderlessDetector {
    private final String name;
    private final KeyFields fields;
    private final InputLayout.Options options;

    /** This delimiter gives so many rows of this width. */
    private record Shape(char delimiter, int width, long rows) {}

    /** @param name the name of the input, for messages */
    HeaderlessDetector(String name, KeyFields fields, InputLayout.Options options) {
        this.name = name;
        this.fields = fields;
        this.options = options;
    }

    static List<String> numbers(int first, int count) {
        return IntStream.range(first, first + count).mapToObj(Integer::toString).toList();
    }

    /** The parameters are those of {@link HeaderDetector#decide}. */
    InputLayout decide(Text text, InputFormat inputFormat, @Nullable Character given, long above) throws IOException {
        long skipped = above + Objects.requireNonNullElse(options.header(), 0);
        String usual = inputFormat == InputFormat.TSV ? "\t" : CsvLayoutDetector.DELIMITERS;
        Shape shape = bestShape(text, given == null ? usual : given.toString(), skipped);
        List<String> names = options.columns().isEmpty() ? numbers(1, shape.width) : options.columns();
        for (String wanted : List.of(fields.key(), fields.sort() instanceof String sort ? sort : fields.key())) {
            if (CsvRows.indexOf(names, wanted) < 0) {
                throw new IOException(name + " has no column '" + wanted + "', only "
                        + InputLayout.shortened(String.join(", ", names))
                        + ". Use one of these, or name all columns with --columns");
            }
        }
        if (options.header() == null) {
            refuseTitle(CsvLayoutDetector.rows(text, shape.delimiter, options.quotes(), above), above);
        }
        return new InputLayout(
                inputFormat,
                shape.delimiter,
                skipped,
                null,
                names,
                JsonSource.PLAIN,
                "a table with " + CsvLayoutDetector.nameOf(shape.delimiter)
                        + " between its columns and no header; all cells are stored as strings");
    }

    private void refuseTitle(List<Row> rows, long above) throws IOException {
        int titles = (int) rows.stream().takeWhile(row -> row.has(1)).count();
        if (titles > 0 && titles < rows.size()) {
            throw new IOException("line " + rows.getFirst().line() + " of " + name
                    + " has only one cell. If it is above the table, use --header "
                    + (rows.get(titles).line() - above - 1) + "; if it is a record, use --header 0");
        }
    }

    private Shape bestShape(Text text, String delimiters, long skipped) throws IOException {
        List<Shape> all = delimiters
                .chars()
                .mapToObj(delimiter -> shapeOf(text, (char) delimiter, skipped))
                .filter(shape -> shape.width > 1)
                .sorted(Comparator.comparingLong(Shape::rows).reversed())
                .toList();
        List<Shape> named = all.stream()
                .filter(shape -> shape.width == options.columns().size())
                .toList();
        List<Shape> shapes = all.stream()
                .filter(shape ->
                        named.isEmpty() || named.contains(shape) || rivals(shape, named.getFirst(), text, skipped))
                .toList();
        if (shapes.size() > 1 && shapes.get(1).rows >= CsvLayoutDetector.MIN_RIVAL_SHARE * shapes.get(0).rows) {
            throw CsvLayoutDetector.ambiguous(name, shapes.get(0).delimiter, shapes.get(1).delimiter);
        }
        return shapes.isEmpty() ? new Shape(delimiters.charAt(0), 1, 0) : shapes.getFirst();
    }

    /**
     * Whether {@code other} may be right although only {@code named} fits the number of names, which the user may have
     * miscounted. Ordinary tables show one of these signs: a cell may hold a list, and a key may be a decimal.
     */
    private boolean rivals(Shape other, Shape named, Text text, long skipped) {
        long inFirstCell = CsvLayoutDetector.rows(text, named.delimiter, options.quotes(), skipped).stream()
                .filter(row -> row.cells().stream()
                        .limit(1)
                        .anyMatch(cell -> cell != null && cell.indexOf(other.delimiter) >= 0))
                .count();
        boolean comesFirst = 2 * inFirstCell > named.rows;
        boolean isWider = other.width > named.width;
        boolean isRarerInText = named.delimiter == ',';
        boolean isSteadier = named.rows < CsvLayoutDetector.MIN_RIVAL_SHARE * other.rows;
        return Stream.of(comesFirst, isWider, isRarerInText, isSteadier)
                        .filter(sign -> sign)
                        .count()
                > 1;
    }

    /** Returns the most frequent width, and in a tie the greater one. */
    private Shape shapeOf(Text text, char delimiter, long skipped) {
        return CsvLayoutDetector.rows(text, delimiter, options.quotes(), skipped).stream()
                .collect(Collectors.groupingBy(Row::width, TreeMap::new, Collectors.counting()))
                .reversed()
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(most -> new Shape(delimiter, most.getKey(), most.getValue()))
                .orElse(new Shape(delimiter, 1, 0));
    }
}
