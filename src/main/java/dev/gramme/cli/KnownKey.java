package dev.gramme.cli;

import dev.gramme.model.ring.FullName;
import java.net.http.HttpResponse;

/**
 * Tells whether a cluster has ever heard of a key or record. An interrupted import or restore that finds its first key
 * unknown is in another cluster than before, and must not continue there. Two clusters may have the same name and
 * address, as when the first was deleted.
 */
public final class KnownKey {
    private static final int OK = 200;
    private static final int SIBLINGS = 300;
    private static final int NOT_FOUND = 404;

    private KnownKey() {}

    /**
     * A deleted key is known until its tombstone is purged.
     *
     * @param otherwise the result if that can't be found out, for example because the access key may not read
     */
    public static boolean isKnown(RestClient nodes, String bucket, FullName name, boolean otherwise) {
        String path =
                KeyArguments.path("kv", bucket, name.key().array(), name.sort().array());
        try {
            HttpResponse<byte[]> answer = nodes.send(path, RequestFlags.DEFAULT_PATIENCE, request -> request);
            return switch (answer.statusCode()) {
                case OK, SIBLINGS -> true;
                case NOT_FOUND -> answer.headers().firstValue("Gramme-Context").isPresent();
                default -> otherwise;
            };
        } catch (RestClient.RequestFailedException silent) {
            return otherwise;
        }
    }
}
