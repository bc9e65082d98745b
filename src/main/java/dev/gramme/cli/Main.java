package dev.gramme.cli;

import dev.gramme.cli.server.ServerCommand;
import dev.gramme.runtime.log.StartMessages;
import dev.gramme.runtime.settings.LocalPath;
import dev.gramme.runtime.settings.LogStyle;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.tls.BadCertificateException;
import dev.gramme.tools.ErrorText;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.UnusableSettingException;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.smallrye.common.net.HostName;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The program's entry point. Only {@code server} starts Quarkus; the other commands open no port and start fast. */
@QuarkusMain
public final class Main {
    private static final String VERSION = "gramme 1.0.0-SNAPSHOT";

    /**
     * The commands that have failed if their output is lost. The status of the others tells what became of a change.
     */
    private static final Pattern WITH_DATA = Pattern.compile(
            "(get|ls|export|watch|explain|status|doctor|top|completion|version|bucket get|key list|tls show|cluster (plan|status))\\b");

    private Main() {}

    public static void main(String... args) {
        // By default, Java withholds the password in HTTPS_PROXY from the proxy.
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "none");
        // Key stores exist only in memory, so stretching their constant password would only slow the start.
        System.setProperty("keystore.pkcs12.keyPbeIterationCount", "1");
        // Exits explicitly, because a lingering thread would keep the process alive.
        System.exit(statusOf(() -> {
            Utf8.output();
            prepareLogging();
            int status = run(args);
            RestClient.endAll();
            return status;
        }));
    }

    /** Java would end a crashed program with status 1, which scripts take for an answer such as "not found". */
    static int statusOf(IntSupplier program) {
        try {
            return program.getAsInt();
        } catch (Throwable crash) {
            crash.printStackTrace(System.err);
            return ExitStatus.FAILED;
        }
    }

    /**
     * The first log record asks for the host's name. A native executable does that with GraalVM's {@code StackValue},
     * which throws on a virtual thread, and then no thread can log any more. Even parsing a certificate logs.
     */
    private static void prepareLogging() {
        if (OwnExecutable.isNative()) {
            HostName.getQualifiedHostName();
        }
    }

    private static int run(String... args) {
        // Quarkus's integration tests start the program by system properties alone.
        boolean isServer = args.length == 0 && System.getProperty(Settings.NODE_ID.property()) != null;
        try {
            String[] given = OwnExecutable.isNative() ? NativeArguments.restore(args) : args;
            String[] arguments = isServer ? new String[] {"server"} : given;
            Utf8.requireDecoded(arguments);
            int status = commandLine(arguments).execute(arguments);
            boolean isWanted = WITH_DATA.matcher(String.join(" ", arguments)).lookingAt();
            return status == ExitStatus.OK && isOutputLost() && isWanted ? ExitStatus.FAILED : status;
        } catch (IOException e) {
            System.err.println("gramme: " + e.getMessage());
            return ExitStatus.USAGE;
        }
    }

    /** Reports output that could not be written. A reader that has seen enough, such as head, is no failure. */
    private static boolean isOutputLost() {
        if (!System.out.checkError()) {
            return false;
        }
        String why = "unknown";
        try {
            // Only a stream without a buffer tells the reason.
            new FileOutputStream(FileDescriptor.out).write('\n');
        } catch (IOException e) {
            why = String.valueOf(e.getMessage());
        }
        if (why.contains("Broken pipe")) {
            return false;
        }
        System.err.println("gramme: the output is incomplete because a write failed: " + why);
        return true;
    }

    /** Returns a command line that can parse {@code arguments}; without arguments it has every command. */
    static CommandLine commandLine(String... arguments) {
        CommandLine commandLine = GrammeCommand.commandLine(arguments)
                .setCaseInsensitiveEnumValuesAllowed(true)
                // Keys and values may begin with an at sign.
                .setExpandAtFiles(false)
                .setDefaultValueProvider(new EnvironmentDefaults(System.getenv()))
                .registerConverter(Path.class, Main::path)
                .registerConverter(Address.class, Main::address)
                // Picocli itself catches what a default value or the handlers below throw, and would return 1.
                .setExitCodeExceptionMapper(failure -> ExitStatus.FAILED)
                .setParameterExceptionHandler(Main::explain)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (failure instanceof RestClient.RequestFailedException
                            || failure instanceof UnusableSettingException
                            || failure instanceof BadCertificateException
                            || failure instanceof IOException
                            || failure instanceof UncheckedIOException
                            || failure instanceof InvalidPathException) {
                        command.getErr().println("gramme: " + ErrorText.describe(failure));
                    } else {
                        failure.printStackTrace(command.getErr());
                    }
                    return ExitStatus.FAILED;
                });
        configure(commandLine);
        return commandLine;
    }

    private static Path path(String name) {
        try {
            return Path.of(LocalPath.require(name));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(ErrorText.describe(e));
        }
    }

    private static Address address(String text) {
        try {
            return new Address(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(ErrorText.describe(e));
        }
    }

    /** Says what is wrong with the arguments. Below a group, the help lists the commands to choose from. */
    private static int explain(ParameterException failure, String[] arguments) {
        CommandLine command = failure.getCommandLine();
        if (command.getCommand() instanceof ServerCommand server
                && server.logStyle(List.of(arguments)) == LogStyle.JSON) {
            new StartMessages(LogStyle.JSON).error(String.valueOf(failure.getMessage()));
            return ExitStatus.USAGE;
        }
        PrintWriter err = command.getErr();
        err.println("gramme: " + failure.getMessage());
        if (failure instanceof UnmatchedArgumentException unknown && unknown.isUnknownOption()) {
            err.println("If it is a key or a value, write -- before the arguments: gramme put BUCKET KEY -- -VALUE");
        }
        if (!UnmatchedArgumentException.printSuggestions(failure, err)) {
            if (command.getSubcommands().isEmpty()) {
                err.println("'" + command.getCommandSpec().qualifiedName() + " --help' lists all arguments");
            } else {
                command.usage(err);
            }
        }
        return ExitStatus.USAGE;
    }

    private static void configure(CommandLine commandLine) {
        Map<String, String> exits = commandLine.getCommandSpec().usageMessage().exitCodeList();
        commandLine
                .getCommandSpec()
                .version(VERSION)
                .usageMessage()
                .descriptionHeading("%n")
                .parameterListHeading("%nArguments:%n")
                .optionListHeading("%nOptions:%n")
                .commandListHeading("%nCommands:%n")
                .exitCodeListHeading(exits.isEmpty() ? "" : "%nExit status:%n");
        commandLine.getSubcommands().values().forEach(Main::configure);
    }
}
