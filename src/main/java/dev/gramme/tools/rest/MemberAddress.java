package dev.gramme.tools.rest;

import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.Members;
import java.util.List;

/**
 * A member of the ring with the URL of its REST API. Commands that talk to every member, such as {@code backup} and
 * {@code repair}, discover the members through the node at {@code --url}.
 */
public record MemberAddress(String id, String url, boolean isUp) {
    /**
     * Asks the node at {@code restClient} for the members of the ring.
     *
     * @throws dev.gramme.tools.rest.RestClient.RequestFailedException if no node answers there
     */
    public static List<MemberAddress> ofRing(RestClient restClient) {
        String scheme = restClient.addresses().getFirst().getScheme() + "://";
        return restClient.get("/v1/cluster/members", Members.class).members().stream()
                .filter(Member::inRing)
                .map(member -> new MemberAddress(member.id(), scheme + member.http(), "up".equals(member.liveness())))
                .toList();
    }
}
