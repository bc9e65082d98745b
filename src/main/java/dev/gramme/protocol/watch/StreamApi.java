package dev.gramme.protocol.watch;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.version.Bytes;

/** Port: the requests for one bucket's stream. A method that gets no answer throws, and can be called again. */
public interface StreamApi {
    /** The answer 410, or its counterpart in DynamoDB's API. */
    final class GoneException extends RuntimeException {
        private final boolean isEnd;

        /**
         * @param isEnd whether the position is behind the last event of a stream that was turned off. The shard has
         *     then been read completely. Otherwise events may have been lost, which the user must be told
         */
        public GoneException(String message, boolean isEnd) {
            super(message);
            this.isEnd = isEnd;
        }

        boolean isEnd() {
            return isEnd;
        }
    }

    /** Returns the body of {@code GET /v1/changes}, after a short wait if there are no events. */
    Bytes changes(String position, boolean withValues);

    /** As {@link #changes} without events, for the position of {@code now} or {@code start} in the present stream. */
    Bytes locate(String keyword, int shard);

    /** Returns the answer to DynamoDB's {@code GetRecords}. */
    JsonNode records(String iterator, int limit);
}
