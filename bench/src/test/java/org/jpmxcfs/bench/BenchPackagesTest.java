package org.jpmxcfs.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of {@code ArchitectureTest} for the benchmarks, which are built after that test. */
@Tag("slow")
class BenchPackagesTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(place -> !place.contains("/jmh_generated/"))
                    .importPath("target/classes");

    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        slices().matching("org.jpmxcfs.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldNotSleep() {
        noClasses().should().callMethod(Thread.class, "sleep", long.class).check(CLASSES);
    }
}
