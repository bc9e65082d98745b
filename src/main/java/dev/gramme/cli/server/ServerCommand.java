package dev.gramme.cli.server;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.OwnExecutable;
import dev.gramme.cli.TextTable;
import dev.gramme.runtime.Server;
import dev.gramme.runtime.log.StartMessages;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.settings.ListenFailure;
import dev.gramme.runtime.settings.LogStyle;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.QuarkusProperties;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.SettingType;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.vitals.FailedStart;
import dev.gramme.tls.BadCertificateException;
import io.quarkus.runtime.Quarkus;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * {@code gramme server}: runs one node of a cluster. Its flags are the declared {@link Settings}. They become system
 * properties, from which the node reads them.
 */
@Command(
        name = "server",
        customSynopsis = "gramme server (--node-id=NAME | --dev) [OPTIONS]",
        mixinStandardHelpOptions = true,
        description = "Run one node of a cluster.",
        sortOptions = false,
        exitCodeList = {
            "0:the node was stopped",
            "3:the node refused to start, or had to stop; its last message says why"
        },
        footer = {
            "",
            "SECONDS, MS, BYTES and MIB are plain numbers, or numbers with an explicit unit: 500ms, 30s, 2h, 7d or 64k,"
                    + " 512m, 2g.",
            "",
            "Each setting is also a system property (gramme.node-id), an environment variable (GRAMME_NODE_ID) and a"
                    + " name in the settings file (node-id). Flags take precedence, followed by system properties,"
                    + " variables and the file."
        })
public final class ServerCommand implements Callable<Integer> {
    private static final String NAME_CACHE_SECONDS = "2";
    /**
     * Variables that begin with GRAMME_ but are not settings of a node: those of client commands and of the launcher,
     * and those that Kubernetes sets for its services.
     */
    private static final Pattern OTHER_VARIABLES = Pattern.compile("GRAMME_(URL|CA|KEY|CONFIG|JAVA_OPTS|NODE_JAVA_OPTS"
            + "|(.*_)?(SERVICE_HOST|SERVICE_PORT.*|PORT_[0-9]+_.*))");

    private @Nullable CommandSpec spec;
    private SettingsFile settingsFile = SettingsFile.none();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            descriptionKey = "GRAMME_CONFIG",
            description = "File with settings, one name=value per line, such as node-id=n1. Without it, the node reads"
                    + " application.properties in the directory config or next to the program, if there is one.")
    private @Nullable Path file;

    @Option(
            names = "--print-config",
            description = "Print each setting with its value and where it comes from, and exit.")
    private boolean printConfig;

    @Option(
            names = "--dev",
            description = "Run a single node for development and tests: one replica, DynamoDB's API, and"
                    + " data that is deleted when it stops, unless you give --data. It prints its URL when it is ready;"
                    + " --http 127.0.0.1:0 picks a free port, and --http 0.0.0.0:8000 suits a container."
                    + " Only flags and the file of --config change its settings.")
    private boolean isDevelopment;

    @Option(
            names = "--stop-on-eof",
            description = "Stop when standard input is closed, so that the node ends with the program that started it.")
    private boolean stopsOnEof;

    /** Adds an option for each of the {@link Settings} when picocli builds the command. */
    @Spec
    void setSpec(CommandSpec own) {
        spec = own;
        for (Setting<?> setting : Settings.all()) {
            String preset = setting.preset().isEmpty() ? "" : " (default: " + setting.preset() + ")";
            own.addOption(OptionSpec.builder(setting.flag())
                    .type(String.class)
                    .arity(setting.type().equals(SettingType.SWITCH) ? "0..1" : "1")
                    .fallbackValue("true")
                    .paramLabel(setting.type().label())
                    .description(setting.description().replaceFirst("[.]$", "").replace("%", "%%") + preset + ".")
                    .build());
        }
    }

    @Override
    public Integer call() {
        DevelopmentNode development = isDevelopment ? new DevelopmentNode() : null;
        try {
            settingsFile = readSettingsFile();
            settingsFile.check();
            NodeConfig config = development == null ? config() : development.config(this::given);
            QuarkusProperties properties = new QuarkusProperties(config, settingsFile.ofLibraries());
            settingsFile.warnings().forEach(messages()::warn);
            properties
                    .overridden()
                    .forEach(name -> messages()
                            .warn("the line " + name + " in " + settingsFile.path() + " has no effect, because Gramme"
                                    + " sets this property from its own settings. 'gramme help server' lists them"));
            if (printConfig) {
                System.out.print(table(config));
                return ExitStatus.OK;
            }
            if (config.get(Settings.NODE_ID).isEmpty()) {
                throw new IllegalArgumentException("The node has no id. Set it with --node-id NAME or GRAMME_NODE_ID,"
                        + " or use --dev for a throwaway node");
            }
            // The node reads them again, but Quarkus would bury a message about bad ones in a stack trace.
            new NodeCertificates(config);
            config.get(Settings.MEMORY).ifPresent(memory -> HeapLimit.check(memory.asLongValue(), messages()));
            Path temporaryFiles = Path.of(System.getProperty("java.io.tmpdir"));
            if (!properties.servePagesFrom(temporaryFiles)) {
                messages()
                        .warn(temporaryFiles
                                + " is not writable, so this node does not serve the pages at /q/swagger-ui. Mount a"
                                + " writable directory there to get them");
            }
            properties.set();
        } catch (BadCertificateException e) {
            messages().error(String.valueOf(e.getMessage()));
            return Server.REFUSED;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), String.valueOf(e.getMessage()), e);
        }
        return development == null ? serve() : development.run(this::serve, messages());
    }

    private NodeConfig config() {
        refuseUnknownProperties();
        unknownVariables(System.getenv())
                .forEach(name -> messages()
                        .warn("there is no setting for the variable " + name
                                + ", so it has no effect. 'gramme help server' lists all settings"));
        return new NodeConfig(this::given);
    }

    private Optional<Given> given(Setting<?> setting) {
        return flag(setting).or(() -> outsideFlags(setting).map(given -> SettingsSyntax.refuse(setting, given)));
    }

    /** A development node ignores the environment, which may name the data directory of a real node on this machine. */
    private Optional<Given> outsideFlags(Setting<?> setting) {
        return Given.of(System.getProperty(setting.property()), "-D" + setting.property())
                .or(() -> Given.of(System.getenv(setting.variable()), setting.variable()))
                .filter(given -> !isDevelopment)
                .or(() -> settingsFile.find(setting));
    }

    /** Returns the format of the log, even if other arguments or settings are invalid. */
    public LogStyle logStyle(List<String> arguments) {
        Matcher flag =
                Pattern.compile(Settings.LOG_FORMAT.flag() + "[= ](\\w+)").matcher(String.join(" ", arguments));
        String name = flag.find()
                ? flag.group(1)
                : outsideFlags(Settings.LOG_FORMAT).map(Given::text).orElse("");
        return name.equalsIgnoreCase(LogStyle.JSON.name()) ? LogStyle.JSON : LogStyle.TEXT;
    }

    private StartMessages messages() {
        return new StartMessages(logStyle(parsed().originalArgs()));
    }

    /** A misspelt property would leave the default without a word. */
    private static void refuseUnknownProperties() {
        for (String name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith("gramme.") && Settings.named(name).isEmpty()) {
                throw new IllegalArgumentException("There is no setting for the system property '" + name
                        + "'. 'gramme help server' lists all settings");
            }
        }
    }

    /** Returns the variables that look like settings and are none. */
    static List<String> unknownVariables(Map<String, String> variables) {
        return variables.entrySet().stream()
                .filter(variable -> isUnknown(variable.getKey(), variable.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isUnknown(String name, String value) {
        // For a service, Kubernetes sets GRAMME_PORT=tcp://10.0.0.1:8080.
        boolean isService = name.endsWith("PORT") && value.contains("://");
        return name.startsWith("GRAMME_")
                && !isService
                && !OTHER_VARIABLES.matcher(name).matches()
                && Settings.all().stream()
                        .noneMatch(setting -> setting.variable().equals(name));
    }

    private SettingsFile readSettingsFile() {
        if (isDevelopment && !parsed().hasMatchedOption("--config")) {
            return SettingsFile.none();
        }
        if (file != null && !file.toString().isBlank()) {
            return SettingsFile.read(file);
        }
        return Stream.of(Path.of("config"), OwnExecutable.directory())
                .map(directory -> directory.resolve("application.properties"))
                .filter(Files::exists)
                .findFirst()
                .map(SettingsFile::read)
                .orElse(SettingsFile.none());
    }

    private Optional<Given> flag(Setting<?> setting) {
        return Given.of(parsed().matchedOptionValue(setting.flag(), null), "command line");
    }

    private ParseResult parsed() {
        return Objects.requireNonNull(spec).commandLine().getParseResult();
    }

    /** Returns all settings for {@code --print-config}. */
    private static TextTable table(NodeConfig config) {
        TextTable table = new TextTable().row("SETTING", "VALUE", "FROM");
        for (Setting<?> setting : Settings.all()) {
            Given value = config.describe(setting);
            table.row(setting.name(), value.text().isEmpty() ? "-" : value.text(), value.from());
        }
        return table;
    }

    /** Runs the node that the system properties describe until it is stopped, and returns the exit status. */
    private int serve() {
        shortenNameCache();
        List<String> arguments = new ArrayList<>();
        if (isDevelopment) {
            arguments.add(Server.PRINT_URL);
        }
        if (stopsOnEof) {
            arguments.add(Server.STOP_ON_EOF);
        }
        AtomicInteger status = new AtomicInteger();
        Quarkus.run(
                Server.class,
                (code, failure) -> {
                    if (failure != null) {
                        if (!isDevelopment) {
                            FailedStart.announce(new NodeConfig(this::given), reason(failure));
                        }
                        messages().error("the node could not start: " + reason(failure));
                    }
                    status.set(failure == null ? code : Server.REFUSED);
                },
                arguments.toArray(String[]::new));
        return status.get();
    }

    /**
     * Makes the JDK cache the addresses of host names for two seconds only. By default it caches them for longer than a
     * node keeps its address, for example when its container is restarted.
     *
     * <p>The JDK reads both settings once, at the first lookup of a name: this host's own, when the first line is
     * logged. Setting a security property logs a line, so only the last setting can be one; the other is a system
     * property.
     */
    static void shortenNameCache() {
        System.setProperty("sun.net.inetaddr.ttl", NAME_CACHE_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", NAME_CACHE_SECONDS);
    }

    private static String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof BindException) {
            // Quarkus calls every such failure "Port already bound".
            String message = String.valueOf(root.getMessage());
            return message.replaceFirst("^Port already bound: (\\d+): ", "it can't listen on port $1: ") + ". "
                    + ListenFailure.remedy(root, Settings.HTTP);
        }
        return root.toString();
    }
}
