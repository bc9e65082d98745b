package dev.gramme.protocol.strong;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import java.util.Map;
import java.util.TreeMap;

/**
 * The value of a strong key, as a transaction receives it in the answer to its request to lock that key. A large value
 * is left out, and only its size is sent. So the transaction can check its limits and reserve
 * memory before it reads the value. The answer has room for one {@link Content}, whose bytes are the encoded version,
 * and whose metadata has the size of a value that is left out.
 *
 * @param version with an empty value if that is left out
 * @param sizeBytes of the stored value
 */
public record LockedValue(Version version, int sizeBytes) {
    public static final int MAX_UNASKED_BYTES = 8 << 10;

    private static final Knob UNASKED_BYTES =
            new Knob("bytes of a value that comes with its lock", MAX_UNASKED_BYTES, 4);

    private static final String SIZE = "size";

    static Content encode(Version current, Knobs knobs) {
        int size = current.content().value().size();
        // A tombstone is never left out, because the empty stand-in below would look like a value.
        if (size <= knobs.of(UNASKED_BYTES) || current.content().tombstone()) {
            return Content.value(StateCodec.encode(Register.alone(current)), "");
        }
        Version empty = new Version(current.dot(), current.time(), Content.value(Bytes.EMPTY, ""));
        return new Content(
                false,
                StateCodec.encode(Register.alone(empty)),
                "",
                new TreeMap<>(Map.of(SIZE, Integer.toString(size))),
                Bytes.EMPTY);
    }

    public static LockedValue decode(Content returnedValue) {
        Version version = StrongKeyMachine.versionOf(StateCodec.decode(returnedValue.value()));
        String size = returnedValue.metadata().get(SIZE);
        return new LockedValue(version, size == null ? version.content().value().size() : Integer.parseInt(size));
    }

    /** Whether the value still has to be read. */
    public boolean isLeftOut() {
        return version.content().value().size() < sizeBytes;
    }
}
