package dev.gramme.client.cache;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The entries that can't leave this process. The cluster holds a random ticket for each, under which every instance
 * keeps its own result. An invalidation or expiry removes the ticket, and so reaches all instances. Thread-safe.
 */
final class LocalEntries {
    private static final String TICKET = "local ";
    private static final int MAX_CHARACTERS = 8 << 20;
    private static final int OVERHEAD_CHARACTERS = 200;

    /** The least recently used comes first. */
    private final Map<String, Entry> byTicket = new LinkedHashMap<>(16, 0.75f, true);

    private long characters;

    static String newTicket() {
        return TICKET + UUID.randomUUID();
    }

    static boolean isTicket(String content) {
        return content.startsWith(TICKET);
    }

    synchronized Optional<Entry> find(String ticket) {
        return Optional.ofNullable(byTicket.get(ticket));
    }

    synchronized void keep(String ticket, Entry entry) {
        if (byTicket.putIfAbsent(ticket, entry) == null) {
            characters += size(entry);
        }
        Iterator<Entry> oldest = byTicket.values().iterator();
        while (characters > MAX_CHARACTERS) {
            characters -= size(oldest.next());
            oldest.remove();
        }
    }

    private static int size(Entry entry) {
        return entry.json().length() + OVERHEAD_CHARACTERS;
    }
}
