package dev.gramme.runtime.settings;

import static dev.gramme.runtime.settings.SettingType.address;
import static dev.gramme.runtime.settings.SettingType.bytes;
import static dev.gramme.runtime.settings.SettingType.choice;
import static dev.gramme.runtime.settings.SettingType.mebibytes;
import static dev.gramme.runtime.settings.SettingType.millis;
import static dev.gramme.runtime.settings.SettingType.number;
import static dev.gramme.runtime.settings.SettingType.path;
import static dev.gramme.runtime.settings.SettingType.paths;
import static dev.gramme.runtime.settings.SettingType.seconds;
import static dev.gramme.runtime.settings.SettingType.text;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.storage.settings.Durability;
import dev.gramme.transport.HostAndPort;
import io.quarkus.runtime.configuration.MemorySize;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Declares every setting of a node: its name, type, default and description.
 *
 * <p>To add a setting, declare a constant here, at the place where the help should list it, and read it with {@code
 * config.get(Settings.NAME)} from an injected {@link NodeConfig}. The flag, the variable, the property, the name in the
 * settings file and the lines in the help follow from the declaration. Then run {@code ConfigurationPageTest} with
 * {@code -Dwrite=true}, which writes the table in docs/reference/configuration.md.
 */
public final class Settings {
    private static final List<Setting<?>> ALL = new ArrayList<>();

    public static final Setting<Optional<NodeId>> NODE_ID = optional(
            "node-id",
            SettingType.of("NAME", "1 to 64 letters, digits, dots, dashes or underscores", NodeId::new),
            "Name of this node: unique in the cluster, and fixed for the life of its data directory.");

    public static final Setting<HostAndPort> HTTP =
            declare("http", address(), "127.0.0.1:8080", "Address on which the REST API listens.");

    public static final Setting<HostAndPort> BRIDGE = declare(
            "bridge",
            address(),
            "127.0.0.1:7800",
            "Address of the bridge, which listens for connections from other nodes.");

    public static final Setting<Optional<HostAndPort>> ADVERTISE = optional(
            "advertise", address(), "Address at which other nodes reach the bridge. By default that of --bridge.");

    public static final Setting<Optional<String>> ADVERTISE_HTTP = optional(
            "advertise-http",
            text("HOST:PORT"),
            "Address at which others reach the REST API. By default that of --http, or if that is a wildcard address,"
                    + " the host of --advertise.");

    public static final Setting<String> DATA = declare("data", path("DIR"), "data", "Data directory.");

    public static final Setting<EmptyData> EMPTY_DATA = declare(
            "empty-data",
            choice(EmptyData.class),
            "accept",
            "refuse: do not start if the data directory is missing or empty, as it is while its volume is not"
                    + " mounted. accept: start as a new node, or rebuild from the other replicas.");

    public static final Setting<Optional<String>> MEMBER_FILE = optional(
            "member-file",
            path("FILE"),
            "File outside the data volume in which the node records that it has been a member of this cluster. From"
                    + " then on, with an empty data directory it only joins the cluster, and founds a new one only if"
                    + " you give --empty-data accept. The package and the chart set this.");

    public static final Setting<String> CLUSTER = declare(
            "cluster",
            text("NAME"),
            "gramme",
            "Name of the cluster. The node refuses a data directory of another cluster.");

    public static final Setting<Optional<String>> CLONE_OF = optional(
            "clone-of",
            text("NAME"),
            "If the data directory is a copy from the cluster of this name, convert it permanently into one of --cluster,"
                    + " a separate cluster with the same data.");

    public static final Setting<Optional<String>> MEMBERS = optional(
            "members",
            text("MEMBERS"),
            "All members of a new cluster, separated by commas, the same on every node. Each is written as"
                    + " id=host:port[/zone[/weight]]. Once the data directory holds a ring, only the addresses are"
                    + " used. By default this node alone, or none if --seeds is given.");

    public static final Setting<Optional<String>> SEEDS = optional(
            "seeds",
            text("SEEDS"),
            "Bridge addresses of any nodes of the cluster, as host:port, separated by commas. A DNS name may resolve to"
                    + " several nodes. A node that is not in --members finds the cluster through them and waits to"
                    + " join; see 'gramme cluster'.");

    public static final Setting<Optional<String>> FOLLOW = optional(
            "follow",
            path("SOURCE"),
            "Join and leave the ring automatically, to match the size of a StatefulSet (statefulset/NAME) or the number"
                    + " in a file. Needs --seeds, and node ids that count from 0, such as gramme-0.");

    public static final Setting<Optional<Integer>> FOLLOW_REPLICAS = optional(
            "follow-replicas",
            number(1, Ring.MAX_REPLICAS),
            "With --follow, the number of copies of each key (N) to reach. A smaller cluster keeps one copy on each node,"
                    + " and raises N as it grows. Takes the place of --replicas.");

    public static final Setting<Duration> EVICT_AFTER = declare(
            "evict-after",
            seconds("0s", "366d"),
            "0s",
            "Evict a member that has been down for this long, such as 30m, so that the others restore its copies. It"
                    + " rejoins if it returns. 0 turns this off. Must be the same on every node.");

    /** The zone of nodes without a configured one. */
    public static final String NO_ZONE = "default";

    public static final Setting<String> ZONE = declare(
            "zone",
            text("NAME"),
            NO_ZONE,
            "Failure domain of this node, such as a rack. A zone in --members takes precedence.");

    public static final Setting<Duration> ZONE_ROUND_TRIP = declare(
            "zone-round-trip",
            millis("0ms", "500ms"),
            "0ms",
            "Round-trip time between the most distant zones, such as 120ms, if each zone is a data centre. Requests"
                    + " then stay in their zone if they can. 0 means that all zones share a local network. Must be the"
                    + " same on every node.");
    public static final Setting<Optional<Integer>> WEIGHT = optional(
            "weight",
            number(1, RingMember.MAX_WEIGHT),
            "Capacity of this node relative to the others when it joins. By default 100.");

    public static final Setting<Integer> PARTITIONS = declare(
            "partitions",
            number(1, Ring.MAX_PARTITIONS),
            "256",
            "Number of partitions (Q), fixed when the cluster is created.");

    public static final Setting<Integer> REPLICAS = declare(
            "replicas",
            number(1, Ring.MAX_REPLICAS),
            "3",
            "Number of copies of each key (N) in a new cluster. To change it later, use 'gramme cluster replicas'.");

    public static final Setting<Durability> DURABILITY = declare(
            "durability",
            choice(Durability.class),
            "sync",
            "sync: fsync each write before it is acknowledged. interval: acknowledge it immediately, and fsync it"
                    + " within --durability-interval.");

    public static final Setting<Duration> DURABILITY_INTERVAL = declare(
            "durability-interval",
            millis("1ms", "1d"),
            "10ms",
            "Maximum time until a write is fsynced, with --durability interval.");

    public static final Setting<Optional<List<String>>> CLUSTER_KEY_FILE = optional(
            "cluster-key-file",
            paths("FILE"),
            "File with the cluster key, a secret of at least 16 bytes that all nodes share. By default cluster.key in"
                    + " the --tls directory. Without --tls, a node that starts alone creates cluster.key in its data"
                    + " directory. To rotate the key, list several files: the first is used, and all are accepted.");

    public static final Setting<Optional<String>> TLS = optional(
            "tls",
            path("DIR"),
            "Directory with tls.crt, tls.key and ca.crt; 'gramme tls init' creates them. Clients must then use https,"
                    + " and only nodes with one of the cluster's certificates are accepted. Renewed files are reloaded"
                    + " automatically.");

    public static final Setting<Optional<String>> HTTP_TLS = optional(
            "http-tls",
            path("DIR"),
            "Directory with a separate certificate (tls.crt and tls.key) for client connections. By default that of"
                    + " --tls.");

    public static final Setting<Optional<String>> CLIENT_CA = optional(
            "client-ca",
            path("FILE"),
            "PEM file with the CAs that sign client certificates. A client may then present a certificate instead of a"
                    + " secret, and gets the permissions of the access key that was created for it. The file is"
                    + " reloaded when it changes.");

    public static final Setting<PlainBridge> PLAIN_BRIDGE = declare(
            "plain-bridge",
            choice(PlainBridge.class),
            "refuse",
            "accept: with --tls, also communicate with nodes without TLS, while a cluster migrates to it. refuse:"
                    + " require TLS between nodes.");

    public static final Setting<Optional<Integer>> PLAIN_HTTP_PORT = optional(
            "plain-http-port",
            number(0, 65_535),
            "With TLS, an additional plain HTTP port for the REST API, while clients migrate to https.");

    public static final Setting<Optional<String>> FIRST_KEY_FILE = optional(
            "first-key-file",
            path("FILE"),
            "File with the secret of an access key with all permissions, so that the cluster requires authentication"
                    + " from its first start. Must be the same on every node. Once the key has been removed, the file"
                    + " has no effect.");

    public static final Setting<Boolean> OPEN = declare(
            "open",
            SettingType.SWITCH,
            "false",
            "Trust everybody who can reach this node. While the cluster has no access keys, serve clients on any"
                    + " machine and under any host name. Without a cluster key, use one that anybody can derive from"
                    + " the cluster's name.");

    public static final Setting<Optional<List<String>>> HOST_NAMES = optional(
            "host-names",
            SettingType.of(
                    "NAMES",
                    "host names without a port, such as kv.example.net, separated by commas",
                    SettingType::hostNames),
            "Further host names under which clients may address a node that has no access keys. IP addresses, names"
                    + " without a dot or below .localhost, .internal, .svc and .local, and the node's own names are"
                    + " always accepted.");

    public static final Setting<Optional<String>> OIDC_ISSUER = optional(
            "oidc-issuer",
            SettingType.of(
                    "URL", "an https address, such as https://login.example.net/realms/shop", SettingType::trustedUrl),
            "OpenID Connect provider whose access tokens clients may send instead of a secret. A token with the role"
                    + " NAME gets the permissions of the access key role.NAME.");

    public static final Setting<String> OIDC_AUDIENCE = declare(
            "oidc-audience",
            text("NAMES"),
            "gramme",
            "Audiences (aud), separated by commas, of which a token must have one.");

    public static final Setting<String> OIDC_ROLES = declare(
            "oidc-roles",
            text("CLAIM"),
            "roles",
            "Claim that lists a token's roles, such as groups, scope or realm_access.roles.");

    public static final Setting<AcceptedTokens> OIDC_TOKENS = declare(
            "oidc-tokens",
            choice(AcceptedTokens.class),
            "access",
            "access: refuse ID tokens. strict: require the type at+jwt. any: accept ID tokens too.");

    public static final Setting<Optional<String>> OIDC_KEYS = optional(
            "oidc-keys",
            SettingType.of(
                    "URL|FILE",
                    "an https address or a file",
                    text -> text.contains("://") ? SettingType.trustedUrl(text) : LocalPath.require(text)),
            "The provider's key set (JWKS), if nodes can't reach it at the issuer's address. By default the issuer's"
                    + " jwks_uri.");

    public static final Setting<Optional<String>> OIDC_CA = optional(
            "oidc-ca",
            path("FILE"),
            "PEM file with the private CA of the provider, which is trusted besides the public ones. By default"
                    + " $SSL_CERT_FILE.");

    public static final Setting<Boolean> DYNAMODB =
            declare("dynamodb", SettingType.SWITCH, "false", "Serve DynamoDB's API on the HTTP port too.");

    public static final Setting<Optional<List<String>>> DYNAMODB_ORIGINS = optional(
            "dynamodb-origins",
            SettingType.of(
                    "ORIGINS",
                    "* or origins such as https://shop.example.com, separated by commas",
                    SettingType::origins),
            "Origins of the web pages that may use DynamoDB's API from a browser.");

    public static final Setting<Boolean> ENCRYPTED_VOLUMES = declare(
            "encrypted-volumes",
            SettingType.SWITCH,
            "false",
            "Declare that the nodes' volumes are encrypted, so that tables accept server-side encryption.");

    public static final Setting<Boolean> SCHEDULED_BACKUPS = declare(
            "scheduled-backups",
            SettingType.SWITCH,
            "false",
            "Declare that backups are scheduled, so that tables accept point-in-time recovery.");

    public static final Setting<Boolean> LENIENT_TABLES = declare(
            "lenient-tables",
            SettingType.SWITCH,
            "false",
            "Accept the AttributeDefinitions that DynamoDB Local accepts and AWS refuses, and log a warning.");

    public static final Setting<Boolean> TEST_TABLES = declare(
            "test-tables",
            SettingType.SWITCH,
            "false",
            "On a single node for tests, give the streams of new tables one shard, and keep ItemCount current.");

    public static final Setting<Boolean> CAP_QUORUMS = declare(
            "cap-quorums",
            SettingType.SWITCH,
            "false",
            "Treat an r or w above N as N instead of refusing it, so that a test node accepts the quorums of production.");

    public static final Setting<Optional<MemorySize>> MEMORY = optional(
            "memory",
            bytes("384m", "1024t"),
            "Memory limit of the whole process, such as 2g. The heap and cache sizes are derived from it. By default"
                    + " the heap is a quarter of the machine's memory.");

    public static final Setting<Integer> LOOPS =
            declare("loops", number(0, 256), "0", "Number of threads that process keys; 0 means one per core.");

    public static final Setting<Integer> EVENT_LOOPS = declare(
            "event-loops",
            number(0, 256),
            "0",
            "Number of threads for HTTP and for messages between nodes; 0 means one per core, and at least two.");

    public static final Setting<Duration> REPAIR_INTERVAL = declare(
            "repair-interval",
            seconds("1s", "31d"),
            "1h",
            "Time within which each partition is compared with every other owner.");

    public static final Setting<Duration> COLLECT_AFTER = declare(
            "collect-after",
            seconds("0s", "366d"),
            "1d",
            "Time to keep the tombstones of deleted keys. Older ones are purged as soon as all members agree; 0 keeps"
                    + " them forever, but never change an existing cluster to 0. Must be the same on every node."
                    + " After a purge, a late retry of a write from before the delete may resurrect the value.");

    public static final Setting<Duration> ERASE_AFTER = declare(
            "erase-after",
            seconds("0s", "3660d"),
            "7d",
            "Time within which deleted, replaced and expired data is erased from the files of all nodes; 0 erases only"
                    + " on 'gramme erase'. It must be at least twice --collect-after plus two days, and the default rises to"
                    + " that. With --collect-after 0, it is 0. Must be the same on every node.");

    public static final Setting<BackgroundPace> BACKGROUND_PACE = declare(
            "background-pace",
            choice(BackgroundPace.class),
            "adaptive",
            "adaptive: throttle transfers, repair, hinted handoff and other background work when client latency rises."
                    + " unlimited: run them at full speed.");

    public static final Setting<MemorySize> HINT_MEBIBYTES = declare(
            "hint-mebibytes",
            mebibytes("1m", "2048t"),
            "1g",
            "Approximate size limit of the hints kept for an owner that is down. Further hints go to the other owners,"
                    + " from which it catches up when it returns.");

    public static final Setting<Duration> HINT_AGE = declare(
            "hint-age",
            seconds("1s", "366d"),
            "1d",
            "Time to keep hints for an owner that is down, counted from zero again when this node restarts. Older hints"
                    + " are treated like those beyond --hint-mebibytes.");

    public static final Setting<Duration> SCRUB_INTERVAL = declare(
            "scrub-interval",
            seconds("0s", "366d"),
            "7d",
            "Time within which everything on this node's disk is read and verified once; 0 means only on 'gramme scrub"
                    + " --now'.");

    public static final Setting<LogStyle> LOG_FORMAT = declare(
            "log-format",
            choice(LogStyle.class),
            "text",
            "text: write the log as lines for people. json: write one JSON object per line, for log collectors.");

    public static final Setting<Duration> DRAIN_TIMEOUT = declare(
            "drain-timeout",
            millis("0s", "10m"),
            "10s",
            "Time that a stopping node may take to finish requests and hand over its hints.");

    public static final Setting<Duration> SLOW_REQUEST = declare(
            "slow-request", millis("0ms", "1d"), "100ms", "Duration from which 'gramme top' lists a request as slow.");

    public static final Setting<Optional<URI>> OTLP_ENDPOINT = optional(
            "otlp-endpoint",
            SettingType.of(
                    "URL",
                    "the base URL of an OTLP/HTTP receiver without credentials, such as http://collector:4318",
                    SettingType::otlpEndpoint),
            "OpenTelemetry collector that receives traces over OTLP/HTTP, such as http://collector:4318. Without it,"
                    + " tracing is off.");

    public static final Setting<MemorySize> LIMITS_VALUE_BYTES =
            declare("limits.value-bytes", bytes("0", "1g"), "1m", "Maximum size of a value.");

    public static final Setting<MemorySize> LIMITS_KEY_BYTES =
            declare("limits.key-bytes", bytes("0", "1g"), "1k", "Maximum length of a key, after percent-decoding.");

    public static final Setting<MemorySize> LIMITS_METADATA_BYTES = declare(
            "limits.metadata-bytes",
            bytes("0", "1g"),
            "4k",
            "Maximum total size of the names and values of a value's Gramme-Meta-* headers.");

    public static final Setting<Duration> LIMITS_BODY_MILLIS = declare(
            "limits.body-millis", millis("1ms", "1d"), "30s", "Time that a client may take to send a whole body.");

    private Settings() {}

    private static <T> Setting<T> declare(String name, SettingType<T> type, String preset, String description) {
        return add(new Setting<>(name, type, preset, type.parse(preset), description));
    }

    private static <T> Setting<Optional<T>> optional(String name, SettingType<T> type, String description) {
        return add(new Setting<>(name, type.optional(), "", Optional.empty(), description));
    }

    private static <T> Setting<T> add(Setting<T> setting) {
        ALL.add(setting);
        return setting;
    }

    /** All settings in the order of their declaration. */
    public static List<Setting<?>> all() {
        return Collections.unmodifiableList(ALL);
    }

    /** Finds a setting by its name in a file, {@code hint-age}, or as a property, {@code gramme.hint-age}. */
    public static Optional<Setting<?>> named(String name) {
        return all().stream()
                .filter(setting ->
                        setting.name().equals(name) || setting.property().equals(name))
                .findFirst();
    }
}
