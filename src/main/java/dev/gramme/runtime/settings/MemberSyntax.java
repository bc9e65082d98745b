package dev.gramme.runtime.settings;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.transport.HostAndPort;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the flags that name other nodes: members ({@code n1=host:7800,n2=host:7800/zone-b,n3=host:7800/zone-c/200}),
 * zones, and seeds ({@code host:7800,name:7800}). Each address is that of a node's bridge.
 */
public final class MemberSyntax {
    static final int MAX_MEMBERS = 1_000;
    static final int MAX_SEEDS = 64;

    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:%-]+");
    private static final String FORM = "Write id=host:port, id=host:port/zone or id=host:port/zone/weight";

    private MemberSyntax() {}

    /**
     * Parses a list of members.
     *
     * @param defaultZone the zone of members that the list gives none
     * @return the members by id; empty if the list is empty
     * @throws IllegalArgumentException if an entry is not valid; the message shows the entry and the syntax
     */
    static SortedMap<NodeId, ConfiguredMember> parse(String text, String defaultZone) {
        SortedMap<NodeId, ConfiguredMember> members = new TreeMap<>();
        for (String part : parts(text)) {
            ConfiguredMember member = member(part, defaultZone);
            if (members.put(member.id(), member) != null) {
                throw new IllegalArgumentException("--members names " + member.id() + " twice");
            }
        }
        if (members.size() > MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "--members can name at most " + MAX_MEMBERS + " nodes, not " + members.size());
        }
        return members;
    }

    private static List<String> parts(String text) {
        return Stream.of(text.split(",", -1))
                .filter(part -> !part.isBlank())
                .map(String::strip)
                .toList();
    }

    private static ConfiguredMember member(String text, String defaultZone) {
        int equals = text.indexOf('=');
        String[] parts = text.substring(equals + 1).split("/", -1);
        if (equals < 1 || parts.length > 3) {
            throw new IllegalArgumentException("not a member: '" + text + "'. " + FORM);
        }
        try {
            HostAndPort bridge = reachable(parts[0]);
            String zone = parts.length > 1 && !parts[1].isEmpty() ? zone(parts[1]) : defaultZone;
            int weight = parts.length > 2 ? weight(parts[2]) : RingMember.DEFAULT_WEIGHT;
            NodeId id = new NodeId(text.substring(0, equals));
            return new ConfiguredMember(new RingMember(id, zone, weight), bridge.toString());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a member: '" + text + "': " + e.getMessage() + ". " + FORM, e);
        }
    }

    private static int weight(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "a weight must be a number from 1 to " + RingMember.MAX_WEIGHT + ", not '" + text + "'", e);
        }
    }

    /** @throws IllegalArgumentException if the text can't be the name of a zone */
    public static String zone(String text) {
        if (!ZONE.matcher(text).matches()) {
            throw new IllegalArgumentException("not a zone: '" + text
                    + "'. Use 1 to 64 letters, digits, dots, dashes or underscores, for example eu-west-1a");
        }
        return text;
    }

    /** @throws IllegalArgumentException if an entry is not an address; the message shows the entry */
    static List<HostAndPort> seeds(String text) {
        List<HostAndPort> seeds = new ArrayList<>();
        for (String part : parts(text)) {
            try {
                seeds.add(reachable(part));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "not a seed: '" + part + "'. Write the address of another node's bridge as host:port", e);
            }
        }
        if (seeds.size() > MAX_SEEDS) {
            throw new IllegalArgumentException("--seeds can name at most " + MAX_SEEDS + " addresses, not "
                    + seeds.size() + ". One host name may stand for many nodes");
        }
        return seeds;
    }

    private static HostAndPort reachable(String text) {
        HostAndPort address = HostAndPort.parse(text);
        if (address.port() == 0 || !HOST.matcher(address.host()).matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an address: use host:port, with a port from 1 to 65535");
        }
        return address;
    }
}
