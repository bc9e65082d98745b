package dev.gramme;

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
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The allowed dependencies between packages, as ArchUnit rules. They apply below a root package: that of the program,
 * or that of the fixture, which breaks every rule to prove that it can fail.
 */
final class ArchitectureRules {

    /** The other packages that each pure package may use. */
    private static final Map<String, List<String>> PURE_MAY_USE = new LinkedHashMap<>();

    /** Packages that act. They may use the pure packages and {@code runtime}, which connects them. */
    static final List<String> OUTER = List.of("storage", "transport", "rest", "dynamodb", "cli", "console");

    /**
     * Packages that outer packages share, and that use no other package: {@code tls} makes and checks certificates,
     * {@code api} has the JSON of the REST API, {@code printable} escapes text from outside.
     */
    private static final List<String> SHARED = List.of("tls", "api", "printable");

    private static final List<String> STATE_MACHINES = List.of(
            "coordinator", "replica", "hints", "transfer", "antientropy", "tombstone", "membership", "deletion");

    static {
        PURE_MAY_USE.put("version", List.of());
        PURE_MAY_USE.put("ring", List.of("version"));
        PURE_MAY_USE.put("access", List.of("version"));
        PURE_MAY_USE.put("wire", List.of("version", "ring", "access"));
        PURE_MAY_USE.put("document", List.of("version", "wire"));
        PURE_MAY_USE.put("table", List.of("version", "ring", "wire"));
        PURE_MAY_USE.put("expression", List.of("version", "table"));
        PURE_MAY_USE.put("strong", List.of("version", "ring", "wire", "document"));
        PURE_MAY_USE.put("core", List.of("version", "ring", "wire"));
        for (String stateMachine : STATE_MACHINES) {
            PURE_MAY_USE.put(stateMachine, List.of("version", "ring", "wire", "core"));
        }
        PURE_MAY_USE.put("coordinator", List.of("version", "ring", "wire", "core", "document", "strong", "replica"));
        PURE_MAY_USE.put("replica", List.of("version", "ring", "wire", "core", "document"));
        PURE_MAY_USE.put("index", List.of("version", "ring", "wire", "core", "document"));
        PURE_MAY_USE.put("transfer", List.of("version", "ring", "wire", "core", "hints"));
        PURE_MAY_USE.put("node", purePackages());
    }

    private final String root;

    ArchitectureRules(String root) {
        this.root = root;
    }

    static List<String> purePackages() {
        return List.copyOf(PURE_MAY_USE.keySet());
    }

    List<ArchRule> all() {
        List<ArchRule> rules = new ArrayList<>();
        PURE_MAY_USE.forEach((packageName, others) -> rules.add(usesOnly(packageName, others)));
        purePackages().forEach(packageName -> {
            rules.add(decidesOnly(packageName));
            rules.add(needsNoLock(packageName));
        });
        SHARED.forEach(packageName -> rules.add(usesOnly(packageName, List.of())));
        OUTER.forEach(packageName -> rules.add(meetsOuterPackagesOnlyInRuntime(packageName)));
        Stream.concat(purePackages().stream(), OUTER.stream())
                .forEach(packageName -> rules.add(hasNoCyclesWithin(packageName)));
        return rules;
    }

    /** A pure package uses only these others. */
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
                .because("package '" + packageName + "' may use no other packages than " + others)
                .allowEmptyShould(true);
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
                        c -> Set.of("document", "index", "table").contains(packageName)
                                && (c.getPackageName().startsWith("com.fasterxml.jackson")
                                        || c.isEquivalentTo(IOException.class))))
                .or(DescribedPredicate.describe(
                        "a primitive", c -> componentOf(c).isPrimitive()))
                .or(DescribedPredicate.describe("an array of allowed", c -> c.isArray() && plain.test(componentOf(c))));
        return classes()
                .that()
                .resideInAPackage(in(packageName))
                .should()
                .onlyDependOnClassesThat(allowed)
                .because(
                        "package '" + packageName + "' only decides: everything from outside reaches it as an argument")
                .allowEmptyShould(true);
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
                .because("work on each key is serial, so package '" + packageName + "' needs no lock")
                .allowEmptyShould(true);
    }

    ArchRule meetsOuterPackagesOnlyInRuntime(String packageName) {
        String[] others = OUTER.stream()
                .filter(other -> !other.equals(packageName))
                // DynamoDB's API is served on the port of the REST API, to its clients and within its limits.
                .filter(other -> !(packageName.equals("dynamodb") && other.equals("rest")))
                .map(this::in)
                .toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage(in(packageName))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(others)
                .because("outer packages meet only in 'runtime'")
                .allowEmptyShould(true);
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
                .filter(packageName -> !PURE_MAY_USE.containsKey(packageName)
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
