package dev.gramme.model.statement;

import dev.gramme.model.table.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a PartiQL statement into tokens, and hands them out in order. A quoted token keeps its quotes. */
final class Lexer {
    /**
     * Keeps the recursion within the stack of an event loop, and within what an expression of DynamoDB's other
     * operations may have.
     */
    private static final int MAX_NESTING = 100;

    private static final Pattern UNQUOTED = Pattern.compile(
            "[A-Za-z_$][\\w$]*+|(?:[0-9]++\\.?[0-9]*+|\\.[0-9]++)(?:[eE][+-]?[0-9]++)?|<<|>>|<>|!=|<=|>=|[-+*=<>?.,:;(){}\\[\\]]");
    private static final Pattern IGNORED = Pattern.compile("(?s)[\\s\\uFEFF]++|--[^\\r\\n]*+|/\\*.*?\\*/");
    private static final Set<String> KEYWORDS = new TreeSet<>(List.of(
            "SELECT FROM WHERE AND OR NOT IN IS BETWEEN SET REMOVE RETURNING MISSING NULL TRUE FALSE".split(" ")));

    private final List<String> tokens = new ArrayList<>();
    private int next;
    private int nesting;

    Lexer(String text) {
        Matcher ignored = IGNORED.matcher(text);
        Matcher unquoted = UNQUOTED.matcher(text);
        for (int at = 0; at < text.length(); ) {
            if (ignored.region(at, text.length()).lookingAt()) {
                at = ignored.end();
            } else {
                int end = unquoted.region(at, text.length()).lookingAt() ? unquoted.end() : behindQuotes(text, at);
                tokens.add(text.substring(at, end));
                at = end;
            }
        }
    }

    /** Within quotes, the quote is written twice. */
    private static int behindQuotes(String text, int from) {
        char quote = text.charAt(from);
        if (quote != '\'' && quote != '"') {
            throw malformed("Unexpected character " + Character.toString(text.codePointAt(from)) + " at position "
                    + (from + 1));
        }
        int end = from;
        while (end < text.length() && text.charAt(end) == quote) {
            end = text.indexOf(quote, end + 1) + 1;
            if (end == 0) {
                throw malformed("The quote at position " + (from + 1) + " is not closed");
            }
        }
        return end;
    }

    /** Returns an empty text behind the last token. */
    String peek(int ahead) {
        return next + ahead < tokens.size() ? tokens.get(next + ahead) : "";
    }

    String take() {
        String token = peek(0);
        next++;
        return token;
    }

    /** Takes a symbol, or a keyword in any case, if it is next. */
    boolean take(String wanted) {
        boolean isNext = peek(0).equalsIgnoreCase(wanted);
        next += isNext ? 1 : 0;
        return isNext;
    }

    void expect(String wanted) {
        if (!take(wanted)) {
            throw expected(wanted);
        }
    }

    boolean isAtWord() {
        String token = peek(0);
        return !token.isEmpty()
                && Character.isJavaIdentifierStart(token.charAt(0))
                && !KEYWORDS.contains(token.toUpperCase(Locale.ROOT));
    }

    boolean isAtName() {
        return isAtWord() || peek(0).startsWith("\"");
    }

    String name() {
        if (!isAtName()) {
            throw expected("a name");
        }
        return isAtWord() ? take() : quoted();
    }

    /** Takes a quoted token, and returns the text within it. */
    String quoted() {
        String token = take();
        String quote = token.substring(0, 1);
        return token.substring(1, token.length() - 1).replace(quote + quote, quote);
    }

    /** Returns how many tokens there are from the next one, a parenthesis, to the one that closes it. */
    int lengthOfParentheses() {
        int ahead = 1;
        for (int open = 1; open > 0 && !peek(ahead).isEmpty(); ahead++) {
            open += switch (peek(ahead)) {
                case "(" -> 1;
                case ")" -> -1;
                default -> 0;
            };
        }
        return ahead;
    }

    <T> List<T> separated(String separator, Supplier<T> rule) {
        List<T> all = new ArrayList<>();
        do {
            all.add(rule.get());
        } while (take(separator));
        return all;
    }

    <T> T nested(Supplier<T> rule) {
        if (++nesting > MAX_NESTING) {
            throw malformed("It has more than " + MAX_NESTING + " nesting levels");
        }
        T read = rule.get();
        nesting--;
        return read;
    }

    <T> T between(String opening, Supplier<T> rule, String closing) {
        expect(opening);
        T read = nested(rule);
        expect(closing);
        return read;
    }

    Refusal expected(String wanted) {
        return malformed("Expected " + wanted + ", but found " + (peek(0).isEmpty() ? "the end" : peek(0)));
    }

    static Refusal malformed(String why) {
        return Refusal.invalid("Statement wasn't well formed, can't be processed: " + why);
    }
}
