package dev.gramme.cli.kv;

import dev.gramme.protocol.watch.StreamEvent;
import dev.gramme.protocol.watch.Watcher;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The destinations of {@code gramme watch} on this machine: standard output, and the command of {@code --exec}. */
final class LocalSinks {
    private LocalSinks() {}

    /**
     * Ends the run if the output takes no more, as when a reader such as head has seen enough.
     *
     * @param guard runs before each line, because the one before may have blocked for long
     */
    static Watcher.Sink printing(Runnable guard) {
        return events -> {
            for (StreamEvent event : events) {
                guard.run();
                write(event, System.out);
            }
            return System.out.checkError() ? 0 : events.size();
        };
    }

    /** @param advice follows the error if the command fails */
    static Watcher.Sink executing(String script, String advice) {
        return events -> {
            try {
                int status = run(script, events.getFirst());
                if (status != 0) {
                    throw new IOException("the --exec command exited with status " + status + " for the event at "
                            + events.getFirst().position() + ". " + advice);
                }
                return 1;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw StopSignal.interrupted();
            }
        };
    }

    private static int run(String script, StreamEvent event) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", script)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // A command need not read its input, so only its exit status counts.
        try (PrintStream input = new PrintStream(shell.getOutputStream(), false, StandardCharsets.UTF_8)) {
            write(event, input);
        }
        return shell.waitFor();
    }

    private static void write(StreamEvent event, PrintStream out) {
        out.writeBytes(event.line().array());
        out.write('\n');
    }
}
