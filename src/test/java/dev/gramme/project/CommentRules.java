package dev.gramme.project;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds comments that are hard to read: lines of more than 120 columns, and sentences whose subject is a clause, such
 * as "Who joins is asked last."
 */
final class CommentRules {
    private static final int MAX_COLUMNS = 120;

    /** Line comments below each other are one text. */
    private static final Pattern LINE_COMMENTS = Pattern.compile("//.*(?:\\n\\h*//.*)*");

    /** The marks of a comment, which are no part of its text. */
    private static final Pattern MARKS = Pattern.compile("(?m)^\\h*(?:/\\*+|//+|\\*(?!/))|/\\*+|//+|\\*+/");

    /** Tags of Javadoc at which a new sentence begins. */
    private static final Pattern BREAKS = Pattern.compile(
            "</?(?:p|ul|ol|li|table|caption|tr|th|td|pre|h\\d)>|@(?:param\\s+\\S+|return|throws\\s+\\S+)");

    /** A heading may be a clause: "What is not covered". */
    private static final Pattern HEADINGS = Pattern.compile("<h(\\d)>.*?</h\\1>", Pattern.DOTALL);

    private static final Pattern CLAUSE =
            Pattern.compile("(?:^|[.!?][\"')]*+\\s)[\\s\"'(]*+(?<subject>Who|Whom|Whose|Whoever|Whatever|What)\\s");

    private static final Pattern SENTENCE_END = Pattern.compile("[.!?](?=[\"')]*+(?:\\s|$))");

    private CommentRules() {}

    /** Returns one line of text for each offence, with the file and the number of the line. */
    static List<String> offences(String file, String source) {
        List<String> offences = new ArrayList<>();
        int at = 0;
        int line = 1;
        while (at < source.length()) {
            int end = endOfToken(source, at);
            if (source.startsWith("//", at) || source.startsWith("/*", at)) {
                findLongLines(file, line, source, at, end, offences);
                findClauses(file, line, source.substring(at, end), offences);
            }
            line += newlines(source, at, end);
            at = end;
        }
        return offences;
    }

    /** Returns the end of the comment or literal that begins here, or else of the single character. */
    private static int endOfToken(String source, int at) {
        if (source.startsWith("/*", at)) {
            return source.indexOf("*/", at + 2) + 2;
        }
        if (source.startsWith("//", at)) {
            Matcher lines = LINE_COMMENTS.matcher(source).region(at, source.length());
            return lines.lookingAt() ? lines.end() : source.length();
        }
        if (source.startsWith("\"\"\"", at)) {
            return endOfLiteral(source, at + 3, "\"\"\"");
        }
        char c = source.charAt(at);
        return c == '"' || c == '\'' ? endOfLiteral(source, at + 1, String.valueOf(c)) : at + 1;
    }

    private static int endOfLiteral(String source, int from, String quotes) {
        int at = from;
        while (!source.startsWith(quotes, at)) {
            at += source.charAt(at) == '\\' ? 2 : 1;
        }
        return at + quotes.length();
    }

    private static void findLongLines(
            String file, int firstLine, String source, int begin, int end, List<String> offences) {
        int lineStart = source.lastIndexOf('\n', begin) + 1;
        int lineEnd = source.indexOf('\n', end);
        String[] lines = source.substring(lineStart, lineEnd < 0 ? source.length() : lineEnd)
                .split("\n");
        for (int i = 0; i < lines.length; i++) {
            if (lines[i].length() > MAX_COLUMNS) {
                offences.add(file + ":" + (firstLine + i) + ": " + lines[i].length() + " columns");
            }
        }
    }

    private static void findClauses(String file, int firstLine, String comment, List<String> offences) {
        String text = blank(BREAKS, blank(HEADINGS, blank(MARKS, comment, ' '), '.'), '.');
        Matcher clause = CLAUSE.matcher(text);
        while (clause.find()) {
            int begin = clause.start("subject");
            Matcher stop = SENTENCE_END.matcher(text);
            String sentence = text.substring(begin, stop.find(begin) ? stop.end() : text.length());
            if (!sentence.endsWith("?")) {
                int line = firstLine + newlines(comment, 0, begin);
                offences.add(file + ":" + line + ": " + sentence.strip().replaceAll("\\s+", " "));
            }
        }
    }

    /** Replaces each match by {@code first} and spaces, so that everything keeps its position. */
    private static String blank(Pattern pattern, String text, char first) {
        return pattern.matcher(text)
                .replaceAll(match -> first + match.group().substring(1).replaceAll("[^\n]", " "));
    }

    private static int newlines(String text, int from, int to) {
        int count = 0;
        for (int i = from; i < to; i++) {
            count += text.charAt(i) == '\n' ? 1 : 0;
        }
        return count;
    }
}
