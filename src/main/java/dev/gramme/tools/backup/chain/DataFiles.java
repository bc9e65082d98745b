package dev.gramme.tools.backup.chain;

import dev.gramme.protocol.backup.chain.ChainPolicy;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data files of a location, as far as their names tell. An increment's name has its own random id and that of its
 * parent, so one listing shows which files each backup needs. Thread-safe.
 */
public final class DataFiles {
    public static final String FOLDER = "data/";

    /** The last two endings are those of older versions. These do not know the others, and so never remove them. */
    private static final Pattern NAME =
            Pattern.compile("(p[0-9]{4,}-)([0-9a-f]{16})(?:-full[.]gb|-([0-9a-f]{16})[.]inc|[.]gb|[.]changes)");

    private final Set<String> names = new HashSet<>();
    /** For each increment, the name of its parent; empty if that is gone. */
    private final Map<String, String> parents = new HashMap<>();

    private final Set<String> damaged;
    private final Set<String> unneeded;

    public DataFiles(Collection<String> files, Set<String> damaged) {
        this.damaged = damaged;
        Map<String, String> byId = new HashMap<>();
        for (String file : files) {
            Matcher name = NAME.matcher(file);
            if (name.matches()) {
                names.add(file);
                byId.put(name.group(2), file);
                if (name.group(3) != null) {
                    parents.put(file, name.group(3));
                }
            }
        }
        parents.replaceAll((file, id) -> byId.getOrDefault(id, ""));
        this.unneeded = new HashSet<>(names);
    }

    static boolean isName(String file) {
        return NAME.matcher(file).matches();
    }

    public static boolean isIncrement(String file) {
        return file.endsWith(".inc");
    }

    static String newName(int partition, @Nullable String parent) {
        return String.format(Locale.ROOT, "p%04d-%016x-", partition, new SecureRandom().nextLong())
                + (parent == null ? "full.gb" : NAME.matcher(parent).replaceFirst("$2.inc"));
    }

    /** Whether a file and all before it in its chain exist, and are not known to be damaged. */
    public boolean isSound(String last) {
        return Stream.iterate(last, Objects::nonNull, parents::get)
                .limit(ChainPolicy.MAX_FILES)
                .allMatch(file -> names.contains(file) && !damaged.contains(file));
    }

    /** Notes that a backup needs this file, and all before it in its chain. */
    public synchronized void keep(String last) {
        String file = last;
        while (file != null && unneeded.remove(file)) {
            file = parents.get(file);
        }
    }

    /** Keeps all files of a partition if this chain has a gap, because the missing file may yet be put back. */
    public synchronized void keepBeyondGaps(String last) {
        if (last.endsWith(".inc")
                && !Stream.iterate(last, Objects::nonNull, parents::get)
                        .limit(ChainPolicy.MAX_FILES)
                        .allMatch(names::contains)) {
            String partition = last.substring(0, last.indexOf('-') + 1);
            unneeded.removeIf(file -> file.startsWith(partition));
        }
        keep(last);
    }

    public synchronized Set<String> unneeded() {
        return Set.copyOf(unneeded);
    }

    public synchronized boolean isKept(String file) {
        return names.contains(file) && !unneeded.contains(file);
    }
}
