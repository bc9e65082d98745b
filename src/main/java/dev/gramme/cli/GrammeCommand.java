package dev.gramme.cli;

import dev.gramme.cli.backup.BackupCommand;
import dev.gramme.cli.backup.RestoreCommand;
import dev.gramme.cli.bench.BenchCommand;
import dev.gramme.cli.bucket.BucketGroup;
import dev.gramme.cli.bulk.ExportCommand;
import dev.gramme.cli.bulk.ImportCommand;
import dev.gramme.cli.capacity.CapacityCommand;
import dev.gramme.cli.cluster.AcceptLossCommand;
import dev.gramme.cli.cluster.ClusterGroup;
import dev.gramme.cli.cluster.EraseCommand;
import dev.gramme.cli.cluster.RepairCommand;
import dev.gramme.cli.cluster.ScrubCommand;
import dev.gramme.cli.cluster.StatusCommand;
import dev.gramme.cli.cluster.TopCommand;
import dev.gramme.cli.demo.DemoCommand;
import dev.gramme.cli.doctor.DoctorCommand;
import dev.gramme.cli.key.KeyGroup;
import dev.gramme.cli.kv.DeleteCommand;
import dev.gramme.cli.kv.ExplainCommand;
import dev.gramme.cli.kv.GetCommand;
import dev.gramme.cli.kv.LsCommand;
import dev.gramme.cli.kv.PutCommand;
import dev.gramme.cli.kv.TransactCommand;
import dev.gramme.cli.kv.UpdateCommand;
import dev.gramme.cli.kv.WatchCommand;
import dev.gramme.cli.server.ServerCommand;
import dev.gramme.cli.tls.TlsGroup;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;

/** The root of picocli's tree of commands. {@link Main} parses the arguments with it; a new command is listed here. */
@Command(
        name = "gramme",
        mixinStandardHelpOptions = true,
        description = "An always-writable, replicated key-value store based on Amazon's Dynamo.",
        subcommands = {
            ServerCommand.class,
            DemoCommand.class,
            BenchCommand.class,
            CapacityCommand.class,
            ImportCommand.class,
            ExportCommand.class,
            GetCommand.class,
            PutCommand.class,
            UpdateCommand.class,
            DeleteCommand.class,
            TransactCommand.class,
            LsCommand.class,
            WatchCommand.class,
            ExplainCommand.class,
            BucketGroup.class,
            KeyGroup.class,
            BackupCommand.class,
            RestoreCommand.class,
            StatusCommand.class,
            DoctorCommand.class,
            TopCommand.class,
            RepairCommand.class,
            ScrubCommand.class,
            EraseCommand.class,
            AcceptLossCommand.class,
            ClusterGroup.class,
            TlsGroup.class,
            CompletionCommand.class,
            VersionCommand.class,
            HelpCommand.class
        })
final class GrammeCommand {
    /** These commands describe all the others, so they need the whole tree. */
    private static final Set<Class<?>> DESCRIBE_OTHERS = Set.of(HelpCommand.class, CompletionCommand.class);

    /**
     * Returns the root with all its commands, or only with the one that {@code arguments} begin with. Building
     * the others would take half of a short command's time.
     */
    static CommandLine commandLine(String... arguments) {
        Command root = GrammeCommand.class.getAnnotation(Command.class);
        for (Class<?> command : root.subcommands()) {
            String name = command.getAnnotation(Command.class).name();
            if (arguments.length > 0 && name.equals(arguments[0]) && !DESCRIBE_OTHERS.contains(command)) {
                return new CommandLine(CommandSpec.create().name(root.name())).addSubcommand(command);
            }
        }
        return new CommandLine(new GrammeCommand());
    }
}
