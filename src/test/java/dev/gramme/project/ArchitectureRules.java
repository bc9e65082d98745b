package dev.gramme.project;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The allowed dependencies between packages, as ArchUnit rules. They apply below a root package: that of the program,
 * or that of the fixture, which breaks every rule to prove that it can fail.
 */
final class ArchitectureRules {

    private static final List<String> PURE = List.of("model", "protocol");

    /** Packages that act. They may use the pure packages, and {@code runtime} connects them. */
    private static final List<String> OUTER = List.of("storage", "transport", "http", "cli");

    /** Packages that serve the outer ones. */
    private static final List<String> SHARED = List.of("tls", "rate", "api", "client", "tools");

    private static final List<String> PLANES = List.of("protocol.controlplane", "protocol.dataplane");

    private static final List<String> FRONT_ENDS = List.of("http.rest", "http.dynamodb", "http.console", "http.health");

    /** The pure packages that may read JSON in memory. */
    private static final List<String> JSON_READERS =
            List.of("model.json", "model.document", "model.table", "model.item", "protocol.index", "protocol.watch");

    /** The classes of {@code java.io} that Jackson needs to read and write in memory. */
    private static final List<Class<?>> JSON_STREAMS =
            List.of(IOException.class, UncheckedIOException.class, OutputStream.class, ByteArrayOutputStream.class);

    private static final List<String> STATE_MACHINES =
            List.of("hints", "tombstone", "membership", "deletion", "outbox", "catalogue", "clock");

    private final String root;

    ArchitectureRules(String root) {
        this.root = root;
    }

    List<ArchRule> all() {
        List<ArchRule> rules = new ArrayList<>();
        rules.add(usesOnly("model", List.of()));
        rules.add(usesOnly("model.version", List.of()));
        rules.add(usesOnly("model.ring", List.of("model.version", "model.text")));
        rules.add(usesOnly("protocol", List.of("model")));
        rules.add(usesOnly("protocol.message", List.of("model")));
        STATE_MACHINES.forEach(name -> rules.add(stateMachineUses(name)));
        rules.add(stateMachineUses("link", "compat"));
        rules.add(stateMachineUses("compat", "catalogue"));
        rules.add(stateMachineUses("coordinator"));
        rules.add(stateMachineUses("replica", "hints"));
        rules.add(stateMachineUses("drop", "replica", "hints", "tombstone", "index", "deletion"));
        rules.add(stateMachineUses("filetransfer", "replica"));
        rules.add(stateMachineUses("damage", "replica"));
        rules.add(stateMachineUses("antientropy", "filetransfer"));
        rules.add(stateMachineUses("transfer", "hints", "filetransfer", "antientropy"));
        rules.add(stateMachineUses("transaction", "strong", "outbox"));
        rules.add(stateMachineUses("backup.snapshot", "transaction", "replica", "index"));
        rules.add(stateMachineUses("index", "outbox"));
        rules.add(stateMachineUses("paging", "index"));
        rules.add(stateMachineUses("query", "paging", "index", "table"));
        rules.add(stateMachineUses("changes", "outbox", "catalogue", "hints", "antientropy"));
        rules.add(stateMachineUses("watch", "changes"));
        rules.add(stateMachineUses(
                "erasure",
                "catalogue",
                "replica",
                "hints",
                "outbox",
                "index",
                "strong",
                "changes",
                "transaction",
                "deletion",
                "drop",
                "tombstone"));
        rules.add(usesOnly("protocol.migration", List.of("model")));
        rules.add(stateMachineUses("table", "catalogue", "deletion"));
        rules.add(stateMachineUses("strong", "coordinator", "replica"));
        rules.add(hasNoDependency("protocol.controlplane..", "protocol.dataplane.."));
        PLANES.forEach(plane -> rules.add(hasNoDependency("protocol.backup..", plane + "..")));
        rules.add(usesOnly("tools", List.of("model", "protocol", "api", "client", "tls", "runtime")));
        rules.add(declaresNoFlags("tools"));
        rules.add(usesNoneOfItsSubpackages("tools"));
        rules.add(usesNoneOfItsSubpackages("http.rest"));
        PURE.forEach(name -> rules.addAll(List.of(decidesOnly(name), needsNoLock(name))));
        JSON_READERS.forEach(name -> rules.add(decidesOnly(name)));
        rules.add(usesOnly("tls", List.of()));
        rules.add(usesOnly("rate", List.of()));
        rules.add(usesOnly("client", List.of()));
        List.of("json", "routing", "transport").forEach(name -> rules.add(hasNoDependency("client." + name, "client")));
        rules.add(usesOnly("api", List.of("model.json")));
        OUTER.forEach(name -> rules.add(meetsOuterPackagesOnlyInRuntime(name)));
        rules.add(hasNoDependency("storage..", "runtime.."));
        rules.add(hasNoDependency("transport..", "runtime.."));
        FRONT_ENDS.forEach(name -> rules.add(isUsedByNoOtherPackage(name)));
        Stream.of(
                        PURE,
                        OUTER,
                        PLANES,
                        List.of("runtime", "api", "protocol.coordinator", "protocol.backup", "tools", "http.rest"))
                .flatMap(List::stream)
                .forEach(name -> rules.add(hasNoCyclesWithin(name)));
        rules.add(isNotUsedByItsSubpackages("runtime"));
        rules.add(isNotUsedByItsSubpackages("storage"));
        rules.add(hasNoCyclesWithin("storage.partition"));
        rules.add(hasNoDependency("storage.partition.files", "storage.partition"));
        rules.add(isNotUsedByItsSubpackages("transport"));
        rules.add(hasNoDependency("http.problem", "http"));
        rules.add(hasNoCyclesWithin("protocol.core"));
        rules.add(isNotUsedByItsSubpackages("protocol.message"));
        rules.add(usesNoneOfItsSubpackages("protocol.coordinator"));
        return rules;
    }

    /** A state machine uses the model, what all state machines share, and only these other ones. */
    ArchRule stateMachineUses(String name, String... others) {
        Stream<String> inProtocol = Stream.concat(Stream.of("message", "codec", "core"), Stream.of(others));
        return usesOnly(
                "protocol." + name,
                Stream.concat(Stream.of("model"), inProtocol.map("protocol."::concat))
                        .toList());
    }

    /** Of the program's packages, this one uses only these others. */
    ArchRule usesOnly(String packageName, List<String> others) {
        DescribedPredicate<JavaClass> foreign = resideInAPackage(root + "..")
                .and(DescribedPredicate.not(resideInAnyPackage(Stream.concat(Stream.of(packageName), others.stream())
                        .map(this::in)
                        .toArray(String[]::new))));
        return noClasses()
                .that()
                .resideInAPackage(in(packageName))
                .should()
                .dependOnClassesThat(foreign)
                .because("package '" + packageName + "' may use no other packages than " + others);
    }

    ArchRule isUsedByNoOtherPackage(String packageName) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(in(packageName))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(in(packageName))
                .because("what front ends share belongs in 'http'");
    }

    ArchRule declaresNoFlags(String packageName) {
        return noClasses()
                .that()
                .resideInAPackage(in(packageName))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("picocli..")
                .because("flags belong in 'cli'");
    }

    /** A pure package only computes. It uses no framework, file, socket, thread, lock or clock. */
    ArchRule decidesOnly(String packageName) {
        DescribedPredicate<JavaClass> plain = resideInAnyPackage(
                root + "..",
                "java.lang",
                "java.lang.annotation",
                "java.lang.constant",
                "java.lang.invoke",
                "java.lang.runtime",
                "java.math",
                "java.nio",
                "java.nio.charset",
                "java.security",
                "java.time",
                "java.util",
                "java.util.function",
                "java.util.random",
                "java.util.regex",
                "java.util.stream",
                "java.util.zip",
                "javax.crypto..",
                "org.jspecify.annotations");
        DescribedPredicate<JavaClass> allowed = plain.and(DescribedPredicate.not(actsDespitePlainPackage()))
                .or(DescribedPredicate.describe("TimeUnit", c -> c.isEquivalentTo(TimeUnit.class)))
                .or(DescribedPredicate.describe(
                        "a reader of JSON in memory",
                        c -> JSON_READERS.contains(packageName)
                                && (c.getPackageName().startsWith("com.fasterxml.jackson")
                                        || JSON_STREAMS.stream().anyMatch(c::isEquivalentTo))))
                .or(DescribedPredicate.describe(
                        "a primitive", c -> componentOf(c).isPrimitive()))
                .or(DescribedPredicate.describe("an array of allowed", c -> c.isArray() && plain.test(componentOf(c))));
        return classes()
                .that()
                .resideInAPackage(in(packageName))
                .and()
                .resideOutsideOfPackages(JSON_READERS.stream()
                        .filter(reader -> !reader.equals(packageName))
                        .map(this::in)
                        .toArray(String[]::new))
                .should()
                .onlyDependOnClassesThat(allowed)
                .because("package '" + packageName
                        + "' only decides: everything from outside reaches it as an argument");
    }

    private static DescribedPredicate<JavaClass> actsDespitePlainPackage() {
        return DescribedPredicate.describe("threads, processes, clocks and hidden randomness", c -> {
            String name = c.getName();
            return name.startsWith("java.lang.Thread")
                    || name.startsWith("java.lang.Process")
                    || name.equals("java.lang.Runtime")
                    || name.equals("java.time.Clock")
                    || name.equals("java.util.Timer")
                    || name.equals("java.util.TimerTask")
                    || name.equals("java.security.SecureRandom");
        });
    }

    private static JavaClass componentOf(JavaClass type) {
        return type.getBaseComponentType();
    }

    ArchRule needsNoLock(String packageName) {
        return methods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAPackage(in(packageName))
                .should()
                .notHaveModifier(JavaModifier.SYNCHRONIZED)
                .because("work on each key is serial, so package '" + packageName + "' needs no lock");
    }

    ArchRule meetsOuterPackagesOnlyInRuntime(String packageName) {
        String[] others = OUTER.stream()
                .filter(other -> !other.equals(packageName))
                .map(this::in)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(in(packageName))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(others)
                .because("outer packages meet only in 'runtime'");
    }

    /**
     * The packages inside one top-level package do not depend on each other in circles. The top-level package itself
     * may use all of them.
     */
    ArchRule hasNoCyclesWithin(String packageName) {
        return slices().matching(root + "." + packageName + ".(*)..")
                .should()
                .beFreeOfCycles()
                .allowEmptyShould(true);
    }

    /** For a package that assembles its subpackages. {@link #hasNoCyclesWithin} misses cycles through it. */
    ArchRule isNotUsedByItsSubpackages(String packageName) {
        return hasNoDependency(packageName + ".*..", packageName);
    }

    /** For a package that holds what its subpackages share. */
    ArchRule usesNoneOfItsSubpackages(String packageName) {
        return hasNoDependency(packageName, packageName + ".*..");
    }

    private ArchRule hasNoDependency(String from, String to) {
        return noClasses()
                .that()
                .resideInAPackage(root + "." + from)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(root + "." + to)
                .because("that would close a cycle");
    }

    /** Every package has a package-info that turns the null checks on. */
    ArchRule everyPackageIsNullMarked() {
        return classes()
                .that()
                .resideInAPackage(root + "..")
                .should(liveInANullMarkedPackage())
                .allowEmptyShould(true);
    }

    private static ArchCondition<JavaClass> liveInANullMarkedPackage() {
        return new ArchCondition<>("live in a package whose package-info is annotated @NullMarked") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
                events.add(new SimpleConditionEvent(
                        type, marked, "package " + type.getPackageName() + " has no @NullMarked package-info"));
            }
        };
    }

    /** Returns the top-level packages that the design does not name. */
    List<String> unknownPackages(Collection<JavaClass> types) {
        return types.stream()
                .map(JavaClass::getPackageName)
                .filter(name -> name.startsWith(root + "."))
                .map(name -> name.substring(root.length() + 1).split("\\.")[0])
                .filter(packageName -> !PURE.contains(packageName)
                        && !OUTER.contains(packageName)
                        && !SHARED.contains(packageName)
                        && !packageName.equals("runtime"))
                .distinct()
                .sorted()
                .toList();
    }

    private String in(String packageName) {
        return root + "." + packageName + "..";
    }
}
