package org.jpmxcfs.bench.faults;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** This program, with some classes compiled from changed sources. The files stay as they are. */
final class ChangedProgram extends ClassLoader {
    private static final String PACKAGES = "org.jpmxcfs.";
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final StandardJavaFileManager FILES =
            COMPILER.getStandardFileManager(null, null, null); // keeps what it knows of the jars

    private final Map<String, ByteArrayOutputStream> changed;

    private ChangedProgram(Map<String, ByteArrayOutputStream> changed) {
        super(ChangedProgram.class.getClassLoader());
        this.changed = changed;
    }

    /**
     * A change of the source of a class.
     *
     * @param present stands there exactly once, with any white space
     */
    record Change(Class<?> type, String present, String replacement) {
        private String applyTo(String source) {
            return replace(type, source, present, replacement);
        }
    }

    static ChangedProgram with(List<Change> changes) {
        Map<Class<?>, String> sources = new HashMap<>();
        for (Change change : changes) {
            String source = sources.computeIfAbsent(change.type, ChangedProgram::source);
            sources.put(change.type, change.applyTo(source));
        }
        Map<String, ByteArrayOutputStream> classes = new HashMap<>();
        sources.forEach((type, source) -> classes.putAll(compile(type.getName(), source)));
        return new ChangedProgram(classes);
    }

    private static String replace(
            Class<?> type, String source, String present, String replacement) {
        List<MatchResult> places =
                Pattern.compile(
                                Stream.of(present.split("\\s+"))
                                        .map(Pattern::quote)
                                        .collect(Collectors.joining("\\s+")))
                        .matcher(source)
                        .results()
                        .toList();
        if (places.size() != 1) {
            throw new IllegalArgumentException(
                    "%s holds this %d times, not once: %s"
                            .formatted(type.getSimpleName(), places.size(), present));
        }
        MatchResult place = places.get(0);
        return source.substring(0, place.start()) + replacement + source.substring(place.end());
    }

    private static String source(Class<?> type) {
        String file = "src/main/java/" + type.getName().replace('.', '/') + ".java";
        Path root = Files.isDirectory(Path.of("bench")) ? Path.of(".") : Path.of("..");
        try (Stream<Path> modules = Files.walk(root, 2)) {
            Path found =
                    modules.map(module -> module.resolve(file))
                            .filter(Files::exists)
                            .findFirst()
                            .orElseThrow(() -> new IllegalArgumentException("no source " + file));
            return Files.readString(found);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, ByteArrayOutputStream> compile(String name, String source) {
        Map<String, ByteArrayOutputStream> classes = new HashMap<>();
        JavaFileManager files =
                new ForwardingJavaFileManager<JavaFileManager>(FILES) {
                    @Override
                    public JavaFileObject getJavaFileForOutput(
                            Location location,
                            String className,
                            JavaFileObject.Kind kind,
                            FileObject sibling) {
                        return new SimpleJavaFileObject(uri(className, kind), kind) {
                            @Override
                            public OutputStream openOutputStream() {
                                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                                classes.put(className, bytes);
                                return bytes;
                            }
                        };
                    }
                };
        JavaFileObject text =
                new SimpleJavaFileObject(
                        uri(name, JavaFileObject.Kind.SOURCE), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                        return source;
                    }
                };
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-proc:none", "-nowarn");
        if (!COMPILER.getTask(errors, files, null, options, null, List.of(text)).call()) {
            throw new IllegalArgumentException(errors.toString());
        }
        return classes;
    }

    private static URI uri(String className, JavaFileObject.Kind kind) {
        return URI.create("memory:///" + className.replace('.', '/') + kind.extension);
    }

    /** The same constant of an enum as it is in the changed program. */
    <T> T own(Enum<?> constant, Class<T> as) throws ClassNotFoundException {
        for (Object each : loadClass(constant.getDeclaringClass().getName()).getEnumConstants()) {
            if (((Enum<?>) each).name().equals(constant.name())) {
                return as.cast(each);
            }
        }
        throw new ClassNotFoundException(constant + " is not in the changed program");
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGES)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        ByteArrayOutputStream compiled = changed.get(name);
        if (compiled != null) {
            return defineClass(name, compiled.toByteArray(), 0, compiled.size());
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
