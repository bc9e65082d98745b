package dev.gramme.tools.backup;

import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Directory;
import java.nio.file.Path;

final class Archives {
    private Archives() {}

    static Archive in(Path directory) {
        return new Archive(new Directory(directory), null);
    }
}
