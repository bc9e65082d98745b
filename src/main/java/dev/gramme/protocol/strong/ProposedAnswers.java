package dev.gramme.protocol.strong;

import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * The answers that one command has had in this node's proposals. Each time that a round begins again, it may find
 * another value, and so compute another answer. One of the earlier proposals may have been accepted after all. If its
 * answer was too large for the key to store, the key has only a fingerprint ({@link RecentAnswers}), which picks the
 * right answer from this list.
 */
final class ProposedAnswers {
    /** Bounds the memory, since each answer may be as large as a DynamoDB item. */
    private static final int MAX_ANSWERS = 8;

    private final List<Bytes> answers = new ArrayList<>();

    void add(Bytes answer) {
        // An empty answer means that the command returns no data, so there is nothing to find again.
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
