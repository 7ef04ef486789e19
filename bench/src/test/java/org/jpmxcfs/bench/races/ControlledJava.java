package org.jpmxcfs.bench.races;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jpmxcfs.bench.races.boot.MonitorWait;
import org.pastalab.fray.instrumentation.base.ApplicationCodeTransformer;
import org.pastalab.fray.instrumentation.base.JDKInstrumenterKt;
import org.pastalab.fray.runtime.Delegate;

/**
 * The installed Java, in which each lock, wait and volatile access of this project and of {@code
 * java.util.concurrent} calls Fray. Fray's plugin for Maven would download another JDK for that.
 */
public final class ControlledJava {
    private ControlledJava() {}

    /**
     * Writes the classes into a directory. Returns the command, up to the name of the main class.
     */
    static List<String> prepare(Path directory) throws IOException {
        Path base = directory.resolve("java.base");
        Path agent = directory.resolve("agent.jar");
        writeBase(base);
        writeAgent(agent);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add("--patch-module=java.base=" + base + ":" + jarOf(Delegate.class));
        for (Class<?> added : List.of(Delegate.class, MonitorWait.class)) {
            command.add("--add-exports=java.base/" + added.getPackageName() + "=ALL-UNNAMED");
        }
        command.add("-XX:TieredStopAtLevel=1");
        command.add("-javaagent:" + agent);
        command.add("-Djava.io.tmpdir=" + directory);
        command.add("--class-path=" + System.getProperty("java.class.path"));
        return command;
    }

    private static Path jarOf(Class<?> type) {
        return Path.of(
                URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    private static void writeBase(Path base) throws IOException {
        FileSystem modules = FileSystems.getFileSystem(URI.create("jrt:/"));
        Path root = modules.getPath("/modules/java.base");
        List<Path> files = new ArrayList<>(List.of(root.resolve("java/lang/Thread.class")));
        try (Stream<Path> concurrent = Files.walk(root.resolve("java/util/concurrent"))) {
            concurrent.filter(Files::isRegularFile).forEach(files::add);
        }
        for (Path file : files) {
            String name = root.relativize(file).toString();
            try (InputStream in = Files.newInputStream(file)) {
                byte[] instrumented = JDKInstrumenterKt.instrumentClass(name, in);
                write(base.resolve(name), SchedulerHooks.addTo(instrumented));
            }
        }
        // Without Fray's calls, which MonitorWait makes.
        String object = "java/lang/Object.class";
        write(base.resolve(object), SchedulerHooks.addTo(Files.readAllBytes(root.resolve(object))));
        String waits = MonitorWait.class.getName().replace('.', '/') + ".class";
        try (InputStream in = MonitorWait.class.getResourceAsStream("/" + waits)) {
            write(base.resolve(waits), in.readAllBytes());
        }
    }

    private static void write(Path file, byte[] bytes) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }

    private static void writeAgent(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", ControlledJava.class.getName());
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    /** In the new process: instruments the classes of this project when they are loaded. */
    public static void premain(String arguments, Instrumentation instrumentation) {
        instrumentation.addTransformer(new ProjectTransformer());
    }

    private static final class ProjectTransformer implements ClassFileTransformer {
        private final ApplicationCodeTransformer fray = new ApplicationCodeTransformer();

        @Override
        public byte[] transform(
                ClassLoader loader,
                String name,
                Class<?> redefined,
                ProtectionDomain domain,
                byte[] classFile) {
            if (name == null || !FairScheduler.isUnderTest(name.replace('/', '.'))) {
                return null;
            }
            return SchedulerHooks.addTo(fray.transform(loader, name, redefined, domain, classFile));
        }
    }
}
