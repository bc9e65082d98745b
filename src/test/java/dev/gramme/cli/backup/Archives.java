package dev.gramme.cli.backup;

import dev.gramme.cli.location.Archive;
import dev.gramme.cli.location.Directory;
import java.nio.file.Path;

final class Archives {
    private Archives() {}

    static Archive in(Path directory) {
        return new Archive(new Directory(directory), null);
    }
}
