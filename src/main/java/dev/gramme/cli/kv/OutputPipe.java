package dev.gramme.cli.kv;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.nio.Channels;

/**
 * Detects that the process at the other end of standard output has exited, as in {@code gramme watch b | head -1}.
 * Normally only the next write would tell, but {@link WatchCommand} may have nothing to write for hours. This works
 * only for pipes on Linux.
 */
final class OutputPipe {
    private static final Path OUTPUT = Path.of("/proc/self/fd/1");

    private OutputPipe() {}

    /** A pipe without a reader has an error condition, which a selector reports as readiness. */
    static boolean hasLostReader() {
        try {
            if (!Files.readSymbolicLink(OUTPUT).toString().startsWith("pipe:")) {
                return false;
            }
            // The pipe is opened again, because standard output itself must stay blocking.
            try (FileOutputStream pipe = new FileOutputStream(OUTPUT.toFile(), true);
                    SelectableChannel channel =
                            Channels.readWriteSelectableChannel(pipe.getFD(), new ClosedByStream());
                    Selector selector = Selector.open()) {
                channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
                return selector.selectNow() > 0;
            }
        } catch (IOException unknown) {
            return false; // The next write will tell.
        }
    }

    private static final class ClosedByStream implements Channels.SelectableChannelCloser {
        @Override
        public void implCloseChannel(SelectableChannel channel) {}

        @Override
        public void implReleaseChannel(SelectableChannel channel) {}
    }
}
