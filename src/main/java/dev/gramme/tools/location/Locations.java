package dev.gramme.tools.location;

import java.io.IOException;

/** Opens the {@link Location} at the address of a folder. */
public interface Locations {
    Location open(Address folder) throws IOException;
}
