package dev.gramme.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks the dependencies between packages (see docs/internals/architecture.md), and proves on a fixture that each rule
 * can fail.
 */
@Tag("slow")
class ArchitectureTest {

    private static final JavaClasses PROGRAM = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("dev.gramme");

    private static final JavaClasses FIXTURE = new ClassFileImporter().importPackages("dev.gramme.project.fixture");

    private final ArchitectureRules program = new ArchitectureRules("dev.gramme");

    private final ArchitectureRules fixture = new ArchitectureRules("dev.gramme.project.fixture");

    @TestFactory
    Stream<DynamicTest> the_program_keeps_each_rule() {
        return Stream.concat(program.all().stream(), Stream.of(program.everyPackageIsNullMarked()))
                .map(rule -> DynamicTest.dynamicTest(rule.getDescription(), () -> rule.check(PROGRAM)));
    }

    @Test
    void the_design_names_every_package() {
        assertFalse(PROGRAM.isEmpty());
        assertEquals(List.of(), program.unknownPackages(PROGRAM));
    }

    @Test
    void the_program_has_at_most_12_top_level_packages_and_the_tests_add_at_most_4() {
        File main = new File("src/main/java/dev/gramme");
        assertThat(main.listFiles(File::isDirectory)).hasSizeBetween(1, 12);
        assertThat(new File("src/test/java/dev/gramme").listFiles(File::isDirectory))
                .filteredOn(folder -> !new File(main, folder.getName()).exists())
                .hasSizeBetween(1, 4);
    }

    @Test
    void a_lower_package_that_uses_a_higher_one_is_found() {
        assertBroken(fixture.usesOnly("model.version", List.of()), "fixture.model.ring.Ring");
    }

    @Test
    void a_state_machine_that_uses_another_one_is_found() {
        assertBroken(fixture.stateMachineUses("coordinator"), "replica.Replica");
    }

    @Test
    void a_pure_package_that_uses_an_outer_one_is_found() {
        assertBroken(fixture.stateMachineUses("replica"), "storage.Disk");
    }

    @Test
    void a_pure_package_that_uses_files_threads_or_the_framework_is_found() {
        ArchRule rule = fixture.decidesOnly("protocol");
        assertBroken(rule, "java.io.File");
        assertBroken(rule, "java.lang.Thread");
        assertBroken(rule, "jakarta.enterprise");
        assertBroken(rule, "java.util.concurrent.locks");
    }

    @Test
    void a_pure_package_that_only_computes_passes() {
        assertFalse(fixture.decidesOnly("model").evaluate(FIXTURE).hasViolation());
    }

    @Test
    void a_synchronized_method_in_a_pure_package_is_found() {
        assertBroken(fixture.needsNoLock("protocol"), "Replica.locked()");
    }

    @Test
    void outer_packages_may_meet_only_in_runtime() {
        assertBroken(fixture.meetsOuterPackagesOnlyInRuntime("http"), "storage.Disk");
        assertFalse(fixture.meetsOuterPackagesOnlyInRuntime("storage")
                .evaluate(FIXTURE)
                .hasViolation());
    }

    @Test
    void a_front_end_that_uses_another_one_is_found() {
        assertBroken(fixture.isUsedByNoOtherPackage("http.rest"), "dynamodb.Endpoint");
    }

    @Test
    void sibling_packages_that_use_each_other_are_found() {
        assertBroken(fixture.hasNoCyclesWithin("storage"), "fixture.storage.record.Record");
    }

    @Test
    void a_dependency_between_a_package_and_its_subpackages_is_found_in_either_direction() {
        assertTrue(program.usesNoneOfItsSubpackages("runtime").evaluate(PROGRAM).hasViolation());
        assertTrue(program.isNotUsedByItsSubpackages("protocol.coordinator")
                .evaluate(PROGRAM)
                .hasViolation());
    }

    @Test
    void a_package_with_flags_is_found() {
        assertTrue(program.declaresNoFlags("cli").evaluate(PROGRAM).hasViolation());
    }

    @Test
    void a_package_without_a_null_marked_package_info_is_found() {
        assertBroken(fixture.everyPackageIsNullMarked(), "package dev.gramme.project.fixture.http.rest");
    }

    @Test
    void a_package_that_the_design_does_not_name_is_found() {
        assertEquals(List.of("cupboard"), fixture.unknownPackages(FIXTURE));
    }

    private static void assertBroken(ArchRule rule, String by) {
        String report = rule.evaluate(FIXTURE).getFailureReport().toString();
        assertTrue(report.contains(by), () -> "expected '" + by + "' in: " + report);
    }
}
