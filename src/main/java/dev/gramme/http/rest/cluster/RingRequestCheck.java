package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.RingRequest;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the fields of requests that change the ring. Each method throws a {@link dev.gramme.http.ProblemException}
 * (400) that says what to write instead.
 */
final class RingRequestCheck {
    private static final int MAX_SEEDS = 64;
    private static final Pattern ADDRESS = Pattern.compile("(\\[[0-9A-Fa-f:.%]+]|[^:\\s\\[\\]/]+):([0-9]{1,5})");

    private RingRequestCheck() {}

    static NodeId node(String field, @Nullable String id) {
        if (id == null) {
            throw JsonBody.invalid("the field '" + field + "' is missing; it names a node by its id");
        }
        try {
            return new NodeId(id);
        } catch (IllegalArgumentException e) {
            throw JsonBody.invalid(field + ": " + e.getMessage());
        }
    }

    static int weight(int weight) {
        if (weight < 1 || weight > RingMember.MAX_WEIGHT) {
            throw JsonBody.invalid("weight must be a number from 1 to " + RingMember.MAX_WEIGHT);
        }
        return weight;
    }

    /** The addresses of other nodes' bridges, {@code host:port}. */
    static List<String> seeds(@Nullable List<String> seeds) {
        if (seeds == null || seeds.isEmpty() || seeds.size() > MAX_SEEDS) {
            throw JsonBody.invalid("seeds must be a list of 1 to " + MAX_SEEDS
                    + " addresses of other nodes' bridges, such as [\"10.0.0.1:7800\"]");
        }
        return seeds.stream().map(RingRequestCheck::seed).toList();
    }

    private static String seed(String seed) {
        String address = String.valueOf(seed).strip();
        var parts = ADDRESS.matcher(address);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) < 1 || Integer.parseInt(parts.group(2)) > 65_535) {
            throw JsonBody.invalid(
                    "not a seed: '" + address + "'. Write the address of another node's bridge as host:port");
        }
        return address;
    }

    /** Removing a node can't be undone, so the client must confirm it. */
    static void force(RingRequest.Remove request) {
        if (!request.force()) {
            throw JsonBody.invalid(
                    "a removed node hands nothing over, so remove it only if it is gone for good, and confirm with"
                            + " \"force\": true. A node that is alive can leave with /v1/cluster/leave");
        }
    }

    static String plan(@Nullable String name) {
        if (name == null || name.isBlank()) {
            throw JsonBody.invalid("plan must be the name of a plan, as GET /v1/cluster/plan shows it");
        }
        return name;
    }
}
