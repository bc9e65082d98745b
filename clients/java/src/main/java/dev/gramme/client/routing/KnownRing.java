package dev.gramme.client.routing;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The ring as a node has described it at {@code /v1/ring}.
 *
 * @param size the number of all members
 * @param members those that are up and in the client's site, by URL
 * @param owners those of them that own each partition, the most preferred first
 */
public record KnownRing(
        String tag,
        long version,
        boolean allowsHedgedWrites,
        int size,
        Map<String, Address> members,
        List<List<Address>> owners) {
    static final KnownRing NONE = new KnownRing("", 0, false, 0, Map.of(), List.of());

    private static final String VALUES = "/v1/kv/";
    private static final Pattern URL = Pattern.compile("https?://[\\w.:\\[\\]-]+");

    /** Returns the next ring. Members that have neither moved nor restarted need no new check. */
    KnownRing followedBy(JsonNode json, boolean needsTls) {
        Map<Integer, Address> byIndex = new HashMap<>();
        Map<String, Address> byUrl = new LinkedHashMap<>();
        JsonNode all = json.path("members");
        for (int i = 0; i < all.size(); i++) {
            JsonNode member = all.path(i);
            String url = member.path("url").asText();
            String run = member.path("run").asText();
            boolean isAllowed = URL.matcher(url).matches() && (!needsTls || url.startsWith("https:"));
            if (isAllowed
                    && !run.isEmpty()
                    && member.path("up").asBoolean()
                    && member.path("near").asBoolean()) {
                Address before = members.get(url);
                Address address = before != null && before.run.equals(run) ? before : new Address(url, run);
                byIndex.put(i, address);
                byUrl.put(url, address);
            }
        }
        List<List<Address>> byPartition = new ArrayList<>();
        for (JsonNode indexes : json.path("owners")) {
            List<Address> some = new ArrayList<>();
            indexes.forEach(
                    index -> Optional.ofNullable(byIndex.get(index.asInt())).ifPresent(some::add));
            byPartition.add(some);
        }
        return new KnownRing(
                json.path("tag").asText(),
                json.path("version").asLong(),
                json.path("hedging").asBoolean(),
                all.size(),
                byUrl,
                byPartition);
    }

    /** Returns the URLs whose processes the earlier ring does not show as up; none if it shows no member at all. */
    List<String> arrivalsSince(KnownRing earlier) {
        return members.values().stream()
                .filter(member -> !earlier.members.isEmpty() && !member.equals(earlier.members.get(member.url)))
                .map(member -> member.url)
                .toList();
    }

    KnownRing withoutAddresses() {
        return new KnownRing(tag, version, allowsHedgedWrites, size, Map.of(), List.of());
    }

    /** Returns the owners of the key in a request's path; none if it names no key. */
    List<Address> ownersOf(String path) {
        int slash = endOfSegment(path, VALUES.length());
        int end = endOfSegment(path, slash + 1);
        if (owners.isEmpty() || !path.startsWith(VALUES) || !path.startsWith("/", slash) || end == slash + 1) {
            return List.of();
        }
        try {
            String encoded = path.substring(VALUES.length(), end).replace('/', '\0');
            String name = encoded.indexOf('%') < 0 ? encoded : URLDecoder.decode(encoded, StandardCharsets.UTF_8);
            byte[] digest = MessageDigest.getInstance("MD5").digest(name.getBytes(StandardCharsets.UTF_8));
            long token = ByteBuffer.wrap(digest).getLong();
            // The token is unsigned.
            return owners.get((int) Math.multiplyHigh(token, owners.size()) + (token < 0 ? owners.size() : 0));
        } catch (NoSuchAlgorithmException inFipsMode) {
            // Any node serves the request, for one more hop.
            return List.of();
        }
    }

    private static int endOfSegment(String path, int from) {
        int end = from;
        while (end < path.length() && path.charAt(end) != '/' && path.charAt(end) != '?') {
            end++;
        }
        return end;
    }
}
