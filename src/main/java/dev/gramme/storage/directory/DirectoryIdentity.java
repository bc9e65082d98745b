package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The identity of a data directory: the file {@code identity}, with one {@code name=value} on each line.
 *
 * @param store a random number that the directory got when it was created
 * @param logSecret 32 random hexadecimal digits, for {@link LogSalt}; empty in format 8
 * @param ownerActor the actor that numbers the writes of keys that this node owns
 * @param ownerReserved that actor may have used counters up to this one
 * @param hintActor the actor that numbers the writes that this node takes as a fallback
 * @param hintReserved the same as {@code ownerReserved}, for the hint actor
 * @param shutdownMark the {@link CleanShutdownMark} of the last clean shutdown; empty while the node runs
 */
public record DirectoryIdentity(
        int format,
        String cluster,
        String node,
        int partitions,
        int replicas,
        long store,
        String logSecret,
        long ownerActor,
        long ownerReserved,
        long hintActor,
        long hintReserved,
        String shutdownMark) {
    /**
     * The format of the whole directory. A program opens directories of its own format and of earlier releases, which
     * it brings to its own.
     *
     * <p>Format 9 has log segments of format 6, whose frames bear a salt made of {@code log-secret}. Format 10 has
     * states that say more than messages of format 6 can ({@link dev.gramme.protocol.codec.StateCodec}). Format 11 has
     * an index in each partition's file, which finds keys by bucket and name. In format 12 a file may be a copy, whose
     * versions count on from the original's, and {@code checkpoint} says which log segments each file needs. Format 13
     * has states whose contexts name long ranges of versions, and {@code checkpoint} names the version of each file
     * that counts, and where it lies. Format 14 may hold whatever messages of format 14 carry.
     */
    public static final int FORMAT = 14;

    /** The format of the first release. No directory in use has an older one. */
    static final int FIRST_RELEASED = 8;

    private static final int FORMAT_WITH_LOG_SECRET = 9;

    DirectoryIdentity withActors(long owner, long ownerCounter, long hint, long hintCounter) {
        return new DirectoryIdentity(
                format,
                cluster,
                node,
                partitions,
                replicas,
                store,
                logSecret,
                owner,
                ownerCounter,
                hint,
                hintCounter,
                shutdownMark);
    }

    DirectoryIdentity inFormat(int format, String logSecret) {
        return new DirectoryIdentity(
                format,
                cluster,
                node,
                partitions,
                replicas,
                store,
                logSecret,
                ownerActor,
                ownerReserved,
                hintActor,
                hintReserved,
                shutdownMark);
    }

    DirectoryIdentity withShutdownMark(String mark) {
        return new DirectoryIdentity(
                format,
                cluster,
                node,
                partitions,
                replicas,
                store,
                logSecret,
                ownerActor,
                ownerReserved,
                hintActor,
                hintReserved,
                mark);
    }

    public LogSalt logSalt() {
        return new LogSalt(store, logSecret);
    }

    byte[] encode() {
        String text = "format=" + format + "\ncluster=" + cluster + "\nnode=" + node + "\npartitions=" + partitions
                + "\nreplicas=" + replicas + "\nstore=" + Long.toHexString(store) + "\nlog-secret=" + logSecret
                + "\nowner-actor=" + Long.toHexString(ownerActor) + "\nowner-reserved=" + ownerReserved
                + "\nhint-actor=" + Long.toHexString(hintActor) + "\nhint-reserved=" + hintReserved
                + "\nclosed-as=" + shutdownMark;
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IOException if a line is missing, or holds no number where one must be */
    public static DirectoryIdentity decode(byte[] content) throws IOException {
        Map<String, String> lines = lines(content);
        try {
            return new DirectoryIdentity(
                    number(lines, "format"),
                    text(lines, "cluster"),
                    text(lines, "node"),
                    number(lines, "partitions"),
                    number(lines, "replicas"),
                    Long.parseUnsignedLong(text(lines, "store"), 16),
                    number(lines, "format") < FORMAT_WITH_LOG_SECRET ? "" : text(lines, "log-secret"),
                    Long.parseUnsignedLong(text(lines, "owner-actor"), 16),
                    Long.parseLong(text(lines, "owner-reserved")),
                    Long.parseUnsignedLong(text(lines, "hint-actor"), 16),
                    Long.parseLong(text(lines, "hint-reserved")),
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
