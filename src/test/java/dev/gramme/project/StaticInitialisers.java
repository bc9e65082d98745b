package dev.gramme.project;

import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaStaticInitializer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the static initialisers that ask the machine for something, directly or through the program's own methods.
 * Calls inside lambdas do not count, because they run later.
 */
final class StaticInitialisers {
    /** Methods whose result depends on the machine or the time. */
    private static final Pattern ASKS_THE_MACHINE = Pattern.compile(
            "java\\.lang\\.System\\.(getenv|getProperty|getProperties|nanoTime|currentTimeMillis|console)\\(.*"
                    + "|java\\.lang\\.(Integer|Long|Boolean)\\.(getInteger|getLong|getBoolean)\\(.*"
                    + "|java\\.lang\\.Runtime\\.(availableProcessors|maxMemory|totalMemory|freeMemory)\\(.*"
                    + "|java\\.lang\\.ProcessHandle\\.current\\(.*"
                    + "|java\\.lang\\.management\\.ManagementFactory\\..*"
                    + "|java\\.util\\.Locale\\.getDefault\\(.*"
                    + "|java\\.util\\.TimeZone\\.getDefault\\(.*"
                    + "|java\\.util\\.UUID\\.randomUUID\\(.*"
                    + "|java\\.util\\.Date\\.<init>\\(\\)"
                    + "|java\\.time\\.ZoneId\\.systemDefault\\(.*"
                    + "|java\\.time\\.\\w+\\.now\\(.*"
                    + "|java\\.time\\.Clock\\.system\\w*\\(.*"
                    + "|java\\.nio\\.charset\\.Charset\\.defaultCharset\\(.*"
                    + "|java\\.nio\\.file\\.Path\\.(toAbsolutePath|toRealPath)\\(.*"
                    + "|java\\.nio\\.file\\.Files\\..*"
                    + "|java\\.net\\.(InetAddress|NetworkInterface)\\..*"
                    + "|java\\.lang\\.Math\\.random\\(.*"
                    + "|org\\.eclipse\\.microprofile\\.config\\.ConfigProvider\\..*");

    private final JavaClasses classes;

    StaticInitialisers(JavaClasses classes) {
        this.classes = classes;
    }

    /** Returns one line for each such call. */
    List<String> askedOfTheMachine() {
        List<String> asked = new ArrayList<>();
        for (JavaClass type : classes) {
            Optional<JavaStaticInitializer> initialiser = type.getStaticInitializer();
            initialiser.ifPresent(made -> follow(made, asked));
        }
        return asked;
    }

    private static void follow(JavaStaticInitializer initialiser, List<String> asked) {
        Set<JavaCodeUnit> seen = new HashSet<>();
        Deque<JavaCodeUnit> open = new ArrayDeque<>(List.of(initialiser));
        while (!open.isEmpty()) {
            for (JavaCall<?> call : open.removeFirst().getCallsFromSelf()) {
                if (call.isDeclaredInLambda()) {
                    continue;
                }
                String callee = call.getTarget().getFullName();
                if (ASKS_THE_MACHINE.matcher(callee).matches()) {
                    asked.add(initialiser.getOwner().getName() + " asks " + callee);
                }
                call.getTarget().resolveMember().filter(seen::add).ifPresent(open::addLast);
            }
        }
    }
}
