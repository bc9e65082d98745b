package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The file {@code identity}, with one {@code name=value} on each line. It says to which cluster and node a data
 * directory belongs and which format it has, and holds what a restart needs to continue numbering writes.
 *
 * @param partitions Q
 * @param logSalt the secret by which the commit log tells its own writes from values that look like them
 * @param shutdownMarker identifies the file that the last clean shutdown left ({@link CleanShutdownMarker}); empty
 *     while the node runs, and so after a crash
 */
public record DirectoryIdentity(
        String cluster, String node, int partitions, LogSalt logSalt, Actors actors, String shutdownMarker) {

    /**
     * The format of the whole directory. A node opens directories of its own format, and upgrades those of earlier
     * releases.
     *
     * <p>Format 9 has log segments of format 6, whose frames bear a salt made of {@code log-secret}. Format 10 has
     * states that version 6 of the messages between nodes can't express ({@link dev.gramme.protocol.codec.StateCodec}).
     * Format 11 has an index in each partition's file, which finds keys by bucket and name. In format 12 a file may be
     * a rewrite, whose versions count on from the original's, and {@code checkpoint} says which log segments each file
     * needs. Format 13 has states whose contexts name long ranges of versions, and {@code checkpoint} names the valid
     * version of each file, and where it lies. Formats from 14 on may hold whatever messages of the same format carry.
     * Format 15 stores partitions as SSTables.
     */
    public static final int FORMAT = 17;

    /** The format of the first release. No directory in use has an older one. */
    static final int FIRST_RELEASED = 8;

    private static final int FORMAT_WITH_LOG_SECRET = 9;

    /**
     * The node's two actors. Counters are reserved in blocks, so that the file need not be written for each one.
     *
     * @param owner numbers the writes of keys that this node owns
     * @param ownerReserved that actor may have used counters up to this one
     * @param hint numbers the writes that this node accepts as a fallback
     * @param hintReserved the same as {@code ownerReserved}, for the hint actor
     */
    public record Actors(long owner, long ownerReserved, long hint, long hintReserved) {
        static Actors random() {
            SecureRandom random = new SecureRandom();
            return new Actors(random.nextLong(), /* ownerReserved= */ 0, random.nextLong(), /* hintReserved= */ 0);
        }
    }

    /** A clone needs new actors, because the original goes on using its own. */
    DirectoryIdentity ofClone(String name) {
        return new DirectoryIdentity(name, node, partitions, logSalt, Actors.random(), shutdownMarker);
    }

    DirectoryIdentity with(Actors next, String marker) {
        return new DirectoryIdentity(cluster, node, partitions, logSalt, next, marker);
    }

    byte[] encode() {
        String text = "format=" + FORMAT + "\ncluster=" + cluster + "\nnode=" + node + "\npartitions=" + partitions
                + "\nstore=" + Long.toHexString(logSalt.store()) + "\nlog-secret="
                + logSalt.secret()
                + "\nowner-actor=" + Long.toHexString(actors.owner) + "\nowner-reserved=" + actors.ownerReserved
                + "\nhint-actor=" + Long.toHexString(actors.hint) + "\nhint-reserved=" + actors.hintReserved
                + "\nclosed-as=" + shutdownMarker;
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * @param newLogSecret for a directory of format 8, which has none
     * @throws IOException if a line is missing, or holds no number where one must be
     */
    static DirectoryIdentity decode(byte[] content, String newLogSecret) throws IOException {
        Map<String, String> lines = lines(content);
        try {
            String logSecret =
                    number(lines, "format") < FORMAT_WITH_LOG_SECRET ? newLogSecret : text(lines, "log-secret");
            return new DirectoryIdentity(
                    text(lines, "cluster"),
                    text(lines, "node"),
                    number(lines, "partitions"),
                    new LogSalt(Long.parseUnsignedLong(text(lines, "store"), 16), logSecret),
                    new Actors(
                            Long.parseUnsignedLong(text(lines, "owner-actor"), 16),
                            Long.parseLong(text(lines, "owner-reserved")),
                            Long.parseUnsignedLong(text(lines, "hint-actor"), 16),
                            Long.parseLong(text(lines, "hint-reserved"))),
                    text(lines, "closed-as"));
        } catch (NumberFormatException notANumber) {
            throw new IOException("the file identity has a wrong number: " + notANumber.getMessage(), notANumber);
        }
    }

    /** Reads the format alone, because a newer one may have other lines. */
    static int formatOf(byte[] content) throws IOException {
        try {
            return number(lines(content), "format");
        } catch (NumberFormatException notANumber) {
            throw new IOException(
                    "the file identity has a wrong format number: " + notANumber.getMessage(), notANumber);
        }
    }

    private static Map<String, String> lines(byte[] content) {
        Map<String, String> lines = new LinkedHashMap<>();
        new String(content, StandardCharsets.UTF_8).lines().forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) {
                lines.put(line.substring(0, equals), line.substring(equals + 1));
            }
        });
        return lines;
    }

    private static String text(Map<String, String> lines, String name) throws IOException {
        String value = lines.get(name);
        if (value == null) {
            throw new IOException("the file identity has no line '" + name + "'");
        }
        return value;
    }

    private static int number(Map<String, String> lines, String name) throws IOException {
        return Integer.parseInt(text(lines, name));
    }
}
