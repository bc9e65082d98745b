package dev.gramme.runtime;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.Grant;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.antientropy.ExchangeLimits;
import dev.gramme.protocol.controlplane.ControlSettings;
import dev.gramme.protocol.controlplane.version.VersionSettings;
import dev.gramme.protocol.dataplane.DataPlaneSettings;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.hints.HintLimits;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.runtime.follow.SizeSource;
import dev.gramme.runtime.security.ClusterKeyReader;
import dev.gramme.runtime.security.NewKeyFile;
import dev.gramme.runtime.security.SecretFiles;
import dev.gramme.runtime.settings.AnnouncedSettings;
import dev.gramme.runtime.settings.EmptyData;
import dev.gramme.runtime.settings.InitialMembership;
import dev.gramme.runtime.settings.MemberFile;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.PlainBridge;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.transport.HostAndPort;
import dev.gramme.transport.PeerTransport.NameService;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * The checked configuration of a node, from which the settings of its parts are derived.
 *
 * @param bind the address of the bridge
 * @param http the address of the REST API that this node announces to the others, host:port
 * @param announced the settings that are compared with those of the other nodes
 * @param followed where the node reads the wanted number of nodes; null without {@code --follow}
 * @param followedReplicas the N that the ring should reach; 0 without {@code --follow-replicas}
 * @param evictAfter how long a member may be down before it is evicted; zero never evicts
 * @param partitions Q
 * @param replicas N of the first ring
 * @param capsQuorums whether an R or W above N counts as N
 * @param zoneRoundTripMillis the round trip between zones; 0 if they share a local network
 * @param loops the number of data planes, among which the partitions are divided
 * @param repairMillis the time within which the node compares each partition with each of its other owners
 * @param collectAfterMillis how long tombstones are kept before they may be removed; 0 keeps them forever
 * @param eraseAfterMillis the deadline for erasing deleted data from all files; 0 means only on demand
 * @param backgroundPace whether background work gives way to clients
 * @param hints the limits for the hints of one owner
 * @param scrubMillis the time within which the scrub reads everything on the disk once; 0 means only on demand
 * @param slowRequest the duration from which {@code gramme top} lists a request as slow
 * @param servesAnybody whether the node has {@code --open} or {@code --dev}
 * @param memberFile null without {@code --member-file}
 * @param plainToo whether a node with TLS also talks to nodes without it
 * @param firstKey an access key that the cluster has from its first start; null if none is configured
 */
record ServerSettings(
        NodeId self,
        String cluster,
        HostAndPort bind,
        String http,
        InitialMembership initialMembership,
        AnnouncedSettings announced,
        @Nullable SizeSource followed,
        int followedReplicas,
        Duration evictAfter,
        int partitions,
        int replicas,
        boolean capsQuorums,
        int zoneRoundTripMillis,
        int loops,
        long repairMillis,
        long collectAfterMillis,
        long eraseAfterMillis,
        BackgroundPace backgroundPace,
        HintLimits hints,
        long scrubMillis,
        Duration slowRequest,
        ClusterKeyReader clusterKeyReader,
        boolean servesAnybody,
        @Nullable MemberFile memberFile,
        boolean plainToo,
        @Nullable AccessKey firstKey,
        StorageSettings storage) {

    NameService names() {
        return followed == null ? NameService.SYSTEM : followed.names();
    }

    /** Why this node must not create a ring if it has none; empty if it may. */
    Optional<String> whyNotFounding() {
        return Optional.ofNullable(memberFile)
                .filter(MemberFile::forbidsFounding)
                .map(file -> file.whyNotFounding(storage.directory()));
    }

    /**
     * Derives the settings of each part.
     *
     * @param http the address at which the REST API listens, host:port
     * @throws StartRefusedException if settings contradict each other or name a wrong file; the message says which
     */
    static ServerSettings of(NodeConfig config, String http) {
        try {
            NodeId self = config.get(Settings.NODE_ID)
                    .orElseThrow(() -> new StartRefusedException(
                            "the node has no id: set it with --node-id NAME or GRAMME_NODE_ID"));
            HostAndPort bind = config.get(Settings.BRIDGE);
            String cluster = config.get(Settings.CLUSTER);
            InitialMembership initialMembership = InitialMembership.of(config, self, bind);
            int loops = config.get(Settings.LOOPS) > 0
                    ? config.get(Settings.LOOPS)
                    : Runtime.getRuntime().availableProcessors();
            ServerSettings settings = new ServerSettings(
                    self,
                    cluster,
                    bind,
                    config.get(Settings.ADVERTISE_HTTP).orElse(reachable(http, initialMembership)),
                    initialMembership,
                    AnnouncedSettings.of(config, initialMembership.zone()),
                    config.get(Settings.FOLLOW)
                            .map(source -> SizeSource.of(source, self, System.getenv()))
                            .orElse(null),
                    config.get(Settings.FOLLOW_REPLICAS).orElse(0),
                    config.get(Settings.EVICT_AFTER),
                    config.get(Settings.PARTITIONS),
                    config.get(Settings.REPLICAS),
                    config.get(Settings.CAP_QUORUMS),
                    (int) config.get(Settings.ZONE_ROUND_TRIP).toMillis(),
                    loops,
                    config.get(Settings.REPAIR_INTERVAL).toMillis(),
                    config.get(Settings.COLLECT_AFTER).toMillis(),
                    config.get(Settings.ERASE_AFTER).toMillis(),
                    config.get(Settings.BACKGROUND_PACE),
                    new HintLimits(
                            config.get(Settings.HINT_MEBIBYTES).asLongValue(),
                            config.get(Settings.HINT_AGE).toMillis()),
                    config.get(Settings.SCRUB_INTERVAL).toMillis(),
                    config.get(Settings.SLOW_REQUEST),
                    new ClusterKeyReader(config),
                    config.servesAnybody(),
                    MemberFile.of(config).orElse(null),
                    config.get(Settings.PLAIN_BRIDGE) == PlainBridge.ACCEPT,
                    config.get(Settings.FIRST_KEY_FILE)
                            .map(ServerSettings::firstKey)
                            .orElse(null),
                    storage(config, self, loops));
            // Before anything is written to what may be an empty mount point.
            if (initialMembership.isAlone() && DataDirectory.isUnused(settings.storage.directory())) {
                settings.whyNotFounding().ifPresent(reason -> {
                    throw new StartRefusedException(reason);
                });
            }
            return settings;
        } catch (IllegalArgumentException e) {
            throw new StartRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    private static AccessKey firstKey(String file) {
        SecretFiles.warnIfPublic(Path.of(file));
        try {
            return NewKeyFile.key(Grant.everything("first"), SecretFiles.read(Path.of(file)), 0);
        } catch (IOException e) {
            throw new StartRefusedException("the file of the first access key can't be used: " + e.getMessage(), e);
        }
    }

    /**
     * Other nodes can't use a wildcard address such as 0.0.0.0. This method replaces it by the host at which they reach
     * the bridge.
     */
    private static String reachable(String http, InitialMembership initialMembership) {
        HostAndPort listening = HostAndPort.parse(http);
        boolean isWildcard =
                listening.host().equals("0.0.0.0") || listening.host().equals("::");
        return isWildcard
                ? new HostAndPort(HostAndPort.parse(initialMembership.bridge()).host(), listening.port()).toString()
                : http;
    }

    /** The settings of the control plane. Each call draws a new boot id. */
    ControlSettings controlSettings() {
        return controlSettings(initialMembership);
    }

    ControlSettings controlSettings(InitialMembership membership) {
        return new ControlSettings(
                self,
                new SecureRandom().nextLong(),
                cluster,
                partitions,
                replicas,
                membership.zone(),
                membership.weight(),
                membership.bridge(),
                http,
                version(),
                loops,
                Timings.CONNECTED.withZoneRoundTrip(zoneRoundTripMillis),
                membership.firstRing(),
                membership.bridges(),
                membership.isListedHere(),
                VersionSettings.THIS_RELEASE);
    }

    DataPlaneSettings planeSettings() {
        return DataPlaneSettings.of(
                self,
                loops,
                ExchangeLimits.DEFAULT.withInterval(repairMillis),
                hints,
                PurgeLimits.DEFAULT.withAge(collectAfterMillis),
                Runtime.getRuntime().maxMemory());
    }

    private static StorageSettings storage(NodeConfig config, NodeId self, int loops) {
        Path data = Path.of(config.get(Settings.DATA));
        if (config.get(Settings.EMPTY_DATA) == EmptyData.REFUSE && DataDirectory.isUnused(data)) {
            throw new StartRefusedException("the data directory " + data.toAbsolutePath()
                    + " holds no data: is its volume mounted? For a new node or a replaced disk, start once with"
                    + " --empty-data accept");
        }
        return StorageSettings.defaults(
                        data,
                        self,
                        config.get(Settings.CLUSTER),
                        config.get(Settings.PARTITIONS),
                        config.get(Settings.REPLICAS),
                        loops)
                .withDurability(config.get(Settings.DURABILITY), (int)
                        config.get(Settings.DURABILITY_INTERVAL).toMillis());
    }

    static String version() {
        return ConfigProvider.getConfig()
                .getOptionalValue("quarkus.application.version", String.class)
                .orElse("unknown");
    }
}
