package example;

import dev.gramme.client.Gramme;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.inject.Inject;

/** Injects the plain client without the extension, as applications of release 0.4 do. */
@QuarkusMain
public class Main implements QuarkusApplication {
    @Inject
    Gramme gramme;

    @Override
    public int run(String... arguments) {
        gramme.bucket("greetings", String.class).put("world", "hello");
        return 0;
    }
}
