package dev.gramme.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.gramme.project.fixture.runtime.BuildTimeState;
import dev.gramme.runtime.Server;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the static state of all classes. A native image runs the static initialisers when it is built and stores the
 * result. So they must not create objects that live in one process only, nor read anything that differs between
 * machines.
 */
@Tag("slow")
class StaticStateTest {
    private static final JavaClasses PROGRAM = new ClassFileImporter()
            .importUrl(Server.class.getProtectionDomain().getCodeSource().getLocation());

    private static final JavaClasses FIXTURE = new ClassFileImporter().importClasses(BuildTimeState.class);

    @Test
    void no_static_field_holds_a_buffer_a_thread_a_socket_a_random_source_or_an_open_file() throws Exception {
        StaticObjects objects = new StaticObjects("dev.gramme.");
        List<String> unfit = new ArrayList<>();
        for (JavaClass type : PROGRAM) {
            unfit.addAll(objects.unfitIn(Class.forName(type.getName())));
        }
        assertEquals(List.of(), unfit);
    }

    @Test
    void no_static_initialiser_reads_what_differs_between_machines() {
        assertTrue(PROGRAM.size() > 100);
        // These properties say which patches and instructions the executable has, so the build has to store them.
        List<String> ofTheBuild = List.of(
                "dev.gramme.runtime.graal.NativePatches asks java.lang.System.getProperty(java.lang.String, java.lang.String)",
                "dev.gramme.transport.frame.BatchFormat asks java.lang.Boolean.getBoolean(java.lang.String)");
        assertEquals(
                ofTheBuild,
                new StaticInitialisers(PROGRAM)
                        .askedOfTheMachine().stream().sorted().toList());
    }

    @Test
    void such_objects_are_found_in_collections_records_and_lambdas() throws Exception {
        List<String> unfit = new StaticObjects("dev.gramme.").unfitIn(BuildTimeState.class);

        for (String field : List.of(
                "PING", "DIRECT", "LOOP", "SEEDS[].random", "BY_NAME{log}", "LATER.arg$1", "WORKERS[1]", "SECRETS")) {
            assertTrue(
                    unfit.stream()
                            .anyMatch(line -> line.startsWith(BuildTimeState.class.getName() + "." + field + " ")),
                    () -> field + " is not in " + unfit);
        }
        assertEquals(8, unfit.size(), unfit.toString());
    }

    @Test
    void such_calls_are_found_behind_methods_but_not_in_lambdas() {
        assertEquals(
                List.of(
                        "java.lang.Runtime.availableProcessors()",
                        "java.lang.System.getenv(java.lang.String)",
                        "java.lang.System.nanoTime()",
                        "java.util.Locale.getDefault()"),
                new StaticInitialisers(FIXTURE)
                        .askedOfTheMachine().stream()
                                .map(line -> line.substring(line.indexOf(" asks ") + 6))
                                .sorted()
                                .toList());
    }
}
