package dev.gramme.client.values;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Checks a value before it is sent, by reading its JSON as a get would. Thread-safe. */
public final class ReadBack {
    private static final System.Logger LOG = System.getLogger("dev.gramme.client.Gramme");
    private static final Pattern SUBSCRIPT = Pattern.compile("(?s)\\[.*]");

    private final ValueMapper mapper;
    private final Exemptions exemptions;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    private final boolean ignoresOffsets;

    public ReadBack(ValueMapper mapper) {
        this(mapper, false);
    }

    /** @param ignoresOffsets whether the application has asked for its times to be converted */
    public ReadBack(ValueMapper mapper, boolean ignoresOffsets) {
        this.ignoresOffsets = ignoresOffsets;
        this.mapper = mapper;
        this.exemptions = new Exemptions(mapper);
    }

    /**
     * Describes a stored object that would come back as another class. Any other loss is logged once.
     *
     * @throws IOException if the JSON can't be read
     */
    public Optional<String> lostClass(Object value, Type type, byte[] json) throws IOException {
        Object copy = mapper.read(json, type);
        Optional<String> difference = ignoresOffsets
                ? Comparison.differenceBesidesOffsets(value, copy, exemptions::comparedFields)
                : Comparison.difference(value, copy, exemptions::comparedFields);
        if (difference.isEmpty()) {
            return difference;
        }
        Map<String, Object> written = new HashMap<>(Map.of("", value));
        mapper.write(value, type, written);
        Optional<String> lost = Comparison.lostClass(
                value,
                copy,
                exemptions::comparedFields,
                part -> written.values().stream().anyMatch(each -> each == part));
        if (lost.isEmpty()) {
            warnOnce(type, SUBSCRIPT.matcher(difference.get()).replaceAll("[]"));
        }
        return lost;
    }

    private void warnOnce(Type type, String difference) {
        String path = difference.substring(0, difference.indexOf(' '));
        if (warned.add(type.getTypeName() + ' ' + path.substring(path.lastIndexOf('.') + 1))) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "A " + type.getTypeName() + " is stored although " + difference
                            + ". If that is intended, mark the field with @JsonIgnore; otherwise tell the mapper how to keep it");
        }
    }
}
