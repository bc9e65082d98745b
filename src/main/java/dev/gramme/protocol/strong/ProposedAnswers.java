package dev.gramme.protocol.strong;

import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The answers that one command has had in this node's proposals. If a round begins again, one of those proposals may
 * have been accepted after all, while the others may have seen other values. {@link RecentAnswers} tells which it was.
 */
final class ProposedAnswers {
    /** Each may be as large as an item. */
    private static final int MAX_ANSWERS = 8;

    private final List<Bytes> answers = new ArrayList<>();

    void add(Bytes answer) {
        if (!answer.isEmpty() && !answers.contains(answer)) {
            answers.add(answer);
        }
        if (answers.size() > MAX_ANSWERS) {
            answers.removeFirst();
        }
    }

    List<Bytes> all() {
        return answers;
    }
}
