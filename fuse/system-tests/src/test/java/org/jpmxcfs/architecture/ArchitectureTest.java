package org.jpmxcfs.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess.AccessType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.JournalFollower;
import org.jpmxcfs.fuse.history.view.ViewKeeper;
import org.jpmxcfs.fuse.proxmox.Typos;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Checks the dependencies between modules and packages, as docs/internals/architecture.md describes
 * them, and that each technology is used in one package only.
 */
@Tag("slow")
class ArchitectureTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(place -> !place.contains("-tests.jar")) // of other modules
                    .importPackages("org.jpmxcfs");

    private static final String ROOT = "org.jpmxcfs.";

    /** Maven lets a module use only these, and what they use. The picture has the same arrows. */
    @Test
    void shouldKeepTheOrderOfModules() throws Exception {
        Map<String, List<String>> allowed =
                Map.of(
                        "log", List.of(),
                        "materializer", List.of("log"),
                        "transport", List.of("log"),
                        "fuse/base", List.of("log", "materializer", "transport"),
                        "fuse/mount", List.of("base"),
                        "fuse/proxmox", List.of("base"),
                        "fuse/cluster", List.of("proxmox"),
                        "fuse/daemon", List.of("mount", "cluster"),
                        "fuse/history", List.of("proxmox"),
                        "fuse/app", List.of("daemon", "history"));

        Map<String, List<String>> declared = new HashMap<>();
        for (String module : allowed.keySet()) {
            declared.put(module, modulesUsedBy(module));
        }

        assertEquals(allowed, declared, "move the class, or pass a value instead");
    }

    private static List<String> modulesUsedBy(String module) throws Exception {
        Document pom =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(Path.of("../..", module, "pom.xml").toFile());
        String own =
                "/project/dependencies/dependency[groupId='org.jpmxcfs' and not(scope='test')]/artifactId";
        NodeList used =
                (NodeList)
                        XPathFactory.newInstance()
                                .newXPath()
                                .evaluate(own, pom, XPathConstants.NODESET);
        return IntStream.range(0, used.getLength())
                .mapToObj(i -> used.item(i).getTextContent().replace("jpmxcfs-", ""))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "net.openhft.., log.chronicle",
        "java.sql.., materializer.sqlite",
        "org.sqlite.., materializer.sqlite",
        "io.netty.., transport.netty|fuse.http",
        "org.bouncycastle.., transport.pki",
        "io.prometheus.., fuse.http",
        "ru.serce.., fuse.mount.libfuse2",
        "jnr.ffi.., log.util|fuse.machine.libc|fuse.mount|transport.libc|transport.ipc.qb|transport.rrd|transport.corosync.cpg",
        "ch.qos.logback.., fuse.machine.logging",
        "picocli.., fuse.cli"
    })
    void shouldKeepEachTechnologyInItsPackages(String technology, String homes) {
        String[] packages =
                Stream.of(homes.split("\\|"))
                        .map(home -> ROOT + home + "..")
                        .toArray(String[]::new);
        classes()
                .that(resideInAnyPackage("org.jpmxcfs..").and(resideOutsideOfPackages(packages)))
                .should()
                .onlyDependOnClassesThat(resideOutsideOfPackages(technology))
                .because("replacing a technology must touch only the package named after it")
                .check(CLASSES);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.model",
                "materializer.tree",
                "transport.raft.core",
                "transport.raft.wire",
                "transport.corosync.wire",
                "transport.corosync.sync"
            })
    void shouldKeepCoresPure(String core) {
        noClasses()
                .that()
                .resideInAPackage(ROOT + core)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.net..",
                        "java.time..")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callConstructor(java.util.Random.class)
                .because("a core gets time, chance and the outside world as arguments")
                .check(CLASSES);
    }

    @Test
    void shouldReadEachOptionOfACommand() {
        List<String> unread =
                CLASSES.stream()
                        .flatMap(type -> type.getFields().stream())
                        .filter(field ->
                                field.isAnnotatedWith(Option.class)
                                        || field.isAnnotatedWith(Parameters.class))
                        .filter(field ->
                                field.getAccessesToSelf().stream()
                                        .noneMatch(
                                                access -> access.getAccessType() == AccessType.GET))
                        .map(field -> field.getOwner().getSimpleName() + "." + field.getName())
                        .toList();

        assertEquals(List.of(), unread, "read the option, or take it away");
    }

    /** The tree is not named here: it publishes its state to readers in other threads. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.model",
                "transport.raft.core",
                "transport.raft.wire",
                "transport.corosync.wire",
                "transport.corosync.sync"
            })
    void shouldKeepThreadsOutOfCores(String core) {
        noClasses()
                .that()
                .resideInAPackage(ROOT + core)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.util.concurrent..")
                .because("one thread owns a core, and others hand it messages")
                .check(CLASSES);
    }

    @ParameterizedTest
    @CsvSource({
        "nothing else runs a command, fuse.cli.., fuse.cli..",
        "cli and http are two faces of the same services, fuse.http|fuse.http.api|fuse.http.page, fuse.node..|fuse.historyprocess|fuse.http..",
        "only a node decides which binding serves, fuse.mount.kernel..|fuse.mount.libfuse2.., fuse.mount.*..|fuse.node..",
        "only a node decides which engine orders, fuse.cluster.ordering.*..|fuse.cluster.observer, fuse.cluster.ordering.*..|fuse.cluster.observer|fuse.node.."
    })
    void shouldLetOnlyTheseKnowARoom(String reason, String rooms, String friends) {
        String[] packages = packages(friends);
        noClasses()
                .that(resideInAnyPackage("org.jpmxcfs..").and(resideOutsideOfPackages(packages)))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages(rooms))
                .because(reason)
                .check(CLASSES);
    }

    @Test
    void shouldLetOnlyTheseUseTheLegacyGrouping() {
        assertEquals(
                Set.of(
                        "ChangeListing", // history --steps, and its released JSON
                        "CompleteListing", // the files that the view leaves out
                        "FastExport", // released commit ids
                        "HistoryEndpoints", // the web UI's versions of a file
                        "SoughtLines", // contents, which the view masks
                        "UndoPlanner", // the files that the view leaves out
                        "WatchCommand"), // watch --steps, and its released JSON
                usersOf(
                        access -> isIn(access.getTargetOwner(), "fuse.history.legacy"),
                        "fuse.history.legacy"),
                "new code asks the view");
    }

    /** The others work on the files themselves: they recover, verify, rewrite or copy them. */
    @Test
    void shouldLetOnlyOneReaderOpenTheStoredHistory() {
        Predicate<JavaAccess<?>> opens =
                calls(ReadOnlyJournal.class, "open").or(calls(OpenArchive.class, "of|toReplay"));
        assertEquals(
                Set.of(
                        "AuditCommand",
                        "MemberCopy",
                        "MovedHistory",
                        "NodeFiles",
                        "RedactionRun",
                        "StoppedNode",
                        "StoredHistory"),
                usersOf(opens.and(access -> isIn(access.getOriginOwner(), "fuse")), "fuse.archive"),
                "read through StoredHistory");
    }

    /** Everybody else gets values from a {@code HistoryReader}, or the view from one of these. */
    @Test
    void shouldLetOnlyTheseReachTheView() {
        assertEquals(
                Set.of(
                        "BlameCommand",
                        "ChangeListing",
                        "CheckCommand",
                        "Digest",
                        "HistoryCommand",
                        "HistoryTab",
                        "PullCommand",
                        "QueryCommand",
                        "StepJson",
                        "UndoCommand",
                        "ViewEndpoints"),
                usersOf(calls(HistoryReader.class, "view"), "fuse.history.service"),
                "add the question to HistoryReader");
    }

    /** {@code ChangeBounds} has a database of its own, and reads the steps of an older view. */
    @Test
    void shouldLetOnlyTheServiceOpenOrWriteTheView() {
        assertEquals(
                Set.of("ChangeBounds", "HistoryService"),
                usersOf(
                        calls(HistoryView.class, "of|ofStopped|temporary")
                                .or(calls(ViewKeeper.class, ".*"))
                                .or(calls(JournalFollower.class, "<init>"))
                                .or(calls(DerivedDatabase.class, "toRead|toWrite")),
                        "fuse.history.view"));
    }

    /** Their queries hold the lock of the only cached reader, so they must run no program. */
    @Test
    void shouldLetOnlyTheseReadThePastUnderTheLock() {
        assertEquals(
                Set.of(
                        "ChangeListing",
                        "ChangeReporter",
                        "CheckCommand",
                        "Feed",
                        "HistoryCommand",
                        "HistoryEndpoints",
                        "HistoryServices",
                        "RestoreCommand",
                        "StatusEndpoints",
                        "TreeEndpoints"),
                usersOf(calls(HistoryReader.class, "readPast|readSteps"), "fuse.history.service"),
                "add the question to HistoryReader");
    }

    @Test
    void shouldLetOnlyTheViewDecideOriginsAndCleanups() {
        Predicate<JavaAccess<?>> decides =
                calls(Programs.class, ".*")
                        .or(calls(Author.class, "program|isApiWorker|isTask|isHa"))
                        .or(calls(ChangeOrigin.class, "ofProgram"))
                        .or(calls(Typos.class, ".*"))
                        .or(calls(Event.CleanedUp.class, "<init>"));

        assertEquals(
                Set.of(),
                usersOf(
                        decides.and(access -> isIn(access.getOriginOwner(), "fuse.history.undo")),
                        "fuse.history.view"),
                "undo reads ChangeHead.madeBy and HistoryView.sideEffects");
    }

    @Test
    void shouldOnlyDisplayTheNamesOfUndoneChanges() {
        assertEquals(
                Set.of("TabRows"),
                usersOf(calls(UndoneChanges.class, "names"), "fuse.history.change"),
                "the list is truncated, so no decision may read it");
    }

    private static Predicate<JavaAccess<?>> calls(Class<?> owner, String names) {
        return access ->
                access.getTargetOwner().isEquivalentTo(owner) && access.getName().matches(names);
    }

    /** The top-level classes outside a package that make such an access. */
    private static Set<String> usersOf(Predicate<JavaAccess<?>> isWanted, String home) {
        return CLASSES.stream()
                .filter(type -> !isIn(type, home))
                .filter(type -> type.getAccessesFromSelf().stream().anyMatch(isWanted))
                .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                .collect(toCollection(TreeSet::new));
    }

    private static boolean isIn(JavaClass type, String home) {
        return resideInAnyPackage(ROOT + home + "..").test(type);
    }

    /** The daemon has {@code fuse.proxmox} for its procedures, but must not run the checks. */
    @Test
    void shouldKeepChecksOutOfTheDaemon() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        packages(
                                "fuse.node|fuse.control|fuse.health|fuse.trial|fuse.cluster..|fuse.backup|fuse.http|fuse.http.metrics"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + "fuse.proxmox.check")
                .because("no content may end the mount; ask the history process instead")
                .check(CLASSES);
    }

    private static String[] packages(String names) {
        return Stream.of(names.split("\\|")).map(name -> ROOT + name).toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource({"raft, corosync", "corosync, raft"})
    void shouldKeepEnginesApart(String engine, String other) {
        noClasses()
                .that()
                .resideInAnyPackage(
                        ROOT + "transport." + engine + "..",
                        ROOT + "fuse.cluster.ordering." + engine + "..")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(
                                        ROOT + "transport." + other + "..",
                                        ROOT + "fuse.cluster.ordering." + other + "..")
                                .and(resideOutsideOfPackages(ROOT + "transport.corosync.conf")))
                .because("an engine is replaced without the other noticing")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoCyclesBetweenTheFloorsOfFuse() {
        slices().matching(ROOT + "fuse.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages() {
        slices().matching(ROOT + "(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** The exceptions move files of clients, or files that no start relies on. */
    @Test
    void shouldRenameFilesDurably() {
        noClasses()
                .that()
                .doNotHaveSimpleName("DurableFiles")
                .and()
                .doNotHaveSimpleName("MountedFiles")
                .and()
                .doNotHaveSimpleName("MountedChanges")
                .and()
                .doNotHaveSimpleName("StrayFiles")
                .and()
                .doNotHaveSimpleName("SnapshotFiles")
                .and()
                .doNotHaveSimpleName("ReachedMarker")
                .should()
                .callMethod(Files.class, "move", Path.class, Path.class, CopyOption[].class)
                .because("a crash must leave the old file or the new one: use DurableFiles")
                .check(CLASSES);
    }

    @Test
    void shouldNotSleepOutsideShells() {
        noClasses()
                .should()
                .callMethod(Thread.class, "sleep", long.class)
                .because("wait for a condition with a deadline")
                .check(CLASSES);
    }
}
