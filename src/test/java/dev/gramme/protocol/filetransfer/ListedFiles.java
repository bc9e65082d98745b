package dev.gramme.protocol.filetransfer;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.replica.FileTransferStore;
import java.util.ArrayList;
import java.util.List;

/** A store whose files are lists of texts. */
final class ListedFiles implements FileTransferStore, FileTransfers.Receiver {
    final List<String> installed = new ArrayList<>();
    boolean isWritable = true;
    int closed;
    int uncheckedSlices;

    @Override
    public FileTransferStore fileTransfers() {
        return this;
    }

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public Filter plainStates(long wallMillis) {
        return (key, state) -> true;
    }

    @Override
    public long bytes(int partition) {
        return 1_000;
    }

    @Override
    public boolean isLarge(int partition) {
        return true;
    }

    @Override
    public Outgoing send(int partition) {
        return new Outgoing() {
            @Override
            public Piece read(Bytes position, int maxBytes) {
                return new Piece(List.of(Bytes.utf8("part")), position.next());
            }

            @Override
            public void close() {
                closed++;
            }
        };
    }

    @Override
    public Incoming receive(int partition) {
        List<String> parts = new ArrayList<>();
        return new Incoming() {
            @Override
            public void add(Piece piece) {
                piece.parts().forEach(part -> parts.add(part.text()));
            }

            @Override
            public boolean check(Filter keeps, int maxBytes) {
                return --uncheckedSlices <= 0;
            }

            @Override
            public long keys() {
                return parts.size();
            }

            @Override
            public Runnable installation() {
                return () -> installed.addAll(parts);
            }

            @Override
            public void close() {
                closed++;
            }
        };
    }
}
