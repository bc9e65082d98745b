package dev.gramme.http.client;

import dev.gramme.client.Gramme;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects what the Java client logs. */
final class ClientWarnings {
    private ClientWarnings() {}

    static List<String> during(Runnable work) {
        return watching(soFar -> work.run());
    }

    static List<String> watching(Consumer<List<String>> work) {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Handler collector = new Handler() {
            @Override
            public void publish(LogRecord line) {
                warnings.add(line.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger log = Logger.getLogger(Gramme.class.getName());
        log.addHandler(collector);
        try {
            work.accept(warnings);
        } finally {
            log.removeHandler(collector);
        }
        return warnings;
    }
}
