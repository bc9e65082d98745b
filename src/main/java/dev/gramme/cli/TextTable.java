package dev.gramme.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A table for the terminal, with aligned columns. */
public final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();
    private final Map<Integer, Integer> widths = new HashMap<>();

    public TextTable row(Object... cells) {
        List<String> row = Stream.of(cells).map(String::valueOf).toList();
        for (int i = 0; i < row.size(); i++) {
            widths.merge(i, width(row.get(i)), Math::max);
        }
        rows.add(row);
        return this;
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }

    /** Returns the rows, one per line, with two spaces between the columns. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                line.append(row.get(i)).repeat(' ', widths.getOrDefault(i, 0) - width(row.get(i)) + 2);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
