package dev.gramme.api.backup;

import dev.gramme.api.access.AccessKeyList;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;

/**
 * The setup of a backup's cluster, as far as its successor needs to know it.
 *
 * @param members the zone of each member, by its id
 * @param keyBytes its {@code --limits-key-bytes}; 0 if its version does not tell
 * @param valueBytes likewise, its {@code --limits-value-bytes}
 * @param accessKeys without their secrets
 */
@RegisterForReflection
public record ClusterSetup(
        Map<String, String> members, int keyBytes, int valueBytes, List<AccessKeyList.Key> accessKeys) {}
