package dev.gramme.protocol.deletion;

/**
 * The pace of background deletes. Only tests change it.
 *
 * @param keysAtOnce the most keys that one delete lists, and then deletes, at once
 * @param requestMillis the deadline of each request
 * @param retryMillis the pause after a request that failed
 * @param saveMillis the time between two saves of a running delete's status
 * @param lookMillis how often a node reads the statuses to find abandoned deletes
 * @param takeOverMillis the time after which another node carries on a delete whose status stays the same, because its
 *     node has probably died. It must be well above {@code saveMillis}, or nodes would take running deletes from each
 *     other
 */
public record DeletionSettings(
        int keysAtOnce, int requestMillis, int retryMillis, int saveMillis, int lookMillis, int takeOverMillis) {
    public static final DeletionSettings DEFAULT = new DeletionSettings(64, 10_000, 1_000, 1_000, 15_000, 30_000);
}
