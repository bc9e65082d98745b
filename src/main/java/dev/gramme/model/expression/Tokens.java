package dev.gramme.model.expression;

import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Splits a DynamoDB expression into tokens, and is the {@link Parser}'s cursor over them. */
final class Tokens {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z][A-Za-z0-9_]*|[#:][A-Za-z0-9_]+|[0-9]+|<>|<=|>=|\\S");
    private static final List<String> KEYWORDS =
            List.of("AND", "OR", "NOT", "BETWEEN", "IN", "SET", "ADD", "DELETE", "REMOVE");
    private static final String END = "<EOF>";
    private static final int MAX_BYTES = 4_096;

    private final String parameter;
    private final String text;
    private final List<MatchResult> all;

    /** For each opening parenthesis the position of the token behind its closing one; 0 if it is never closed. */
    private final int[] behind;

    private int next;

    /** @param parameter whose value the text is, such as UpdateExpression */
    Tokens(String parameter, String text) {
        this.parameter = parameter;
        this.text = text;
        int bytes = Bytes.utf8(text).size();
        if (bytes == 0 || bytes > MAX_BYTES) {
            throw invalid(
                    parameter,
                    bytes == 0
                            ? "The expression can not be empty;"
                            : "Expression size has exceeded the maximum allowed size; expression size: " + bytes);
        }
        this.all = TOKEN.matcher(text).results().toList();
        this.behind = new int[all.size()];
        Deque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < behind.length; i++) {
            char first = text.charAt(all.get(i).start());
            if (first == '(') {
                open.push(i);
            } else if (first == ')' && !open.isEmpty()) {
                behind[open.pop()] = i + 1;
            }
        }
    }

    /** Returns the token behind the parentheses, or the call of a function, that comes next. */
    String behindParentheses() {
        int position = behind[peek(0).equals("(") ? next : next + 1];
        return position == 0 ? END : peek(position - next);
    }

    boolean isAtEnd() {
        return next >= all.size();
    }

    /** Returns the next token, or one behind it. */
    String peek(int ahead) {
        return next + ahead < all.size() ? all.get(next + ahead).group() : END;
    }

    String take() {
        String token = peek(0);
        next++;
        return token;
    }

    /** Takes the next token if it is this sign, or this keyword in any case. */
    boolean take(String wanted) {
        boolean isThere = peek(0).equalsIgnoreCase(wanted);
        next += isThere ? 1 : 0;
        return isThere;
    }

    void expect(String wanted) {
        if (!take(wanted)) {
            throw syntaxError();
        }
    }

    /** Whether the next token could name an attribute or a function. */
    boolean isAtWord() {
        char first = Character.toUpperCase(peek(0).charAt(0));
        return first >= 'A' && first <= 'Z' && !KEYWORDS.contains(peek(0).toUpperCase(Locale.ROOT));
    }

    boolean isAtCall() {
        return isAtWord() && peek(1).equals("(");
    }

    boolean isAtPlaceholder(char sign) {
        return peek(0).length() > 1 && peek(0).charAt(0) == sign;
    }

    /** Refuses the next token, and shows it with its neighbours. */
    Refusal syntaxError() {
        String near = all.isEmpty()
                ? text
                : text.substring(
                        all.get(Math.clamp(next - 1L, 0, all.size() - 1)).start(),
                        all.get(Math.min(next + 1, all.size() - 1)).end());
        return invalid("Syntax error; token: \"" + peek(0) + "\", near: \"" + near + '"');
    }

    Refusal invalid(String why) {
        return invalid(parameter, why);
    }

    private static Refusal invalid(String parameter, String why) {
        return Refusal.invalid("Invalid " + parameter + ": " + why);
    }
}
