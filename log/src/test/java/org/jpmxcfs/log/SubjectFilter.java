package org.jpmxcfs.log;

import java.util.Optional;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Keeps only the {@link LongTest}s of the subject that {@code -Dsubject} names, if it is given. */
public final class SubjectFilter implements PostDiscoveryFilter {
    private final Optional<String> wanted = Optional.ofNullable(System.getProperty("subject"));

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(wanted.map(subject -> isOf(subject, test)).orElse(true));
    }

    /** The annotation of a method takes precedence over that of a class around it. */
    private static boolean isOf(String subject, TestDescriptor test) {
        return annotationOf(test)
                .map(annotation -> annotation.value().name().equalsIgnoreCase(subject))
                .orElseGet(
                        () -> test.getParent().filter(outer -> isOf(subject, outer)).isPresent());
    }

    private static Optional<LongTest> annotationOf(TestDescriptor test) {
        return switch (test.getSource().orElse(null)) {
            case MethodSource method ->
                    AnnotationSupport.findAnnotation(method.getJavaMethod(), LongTest.class);
            case ClassSource type ->
                    AnnotationSupport.findAnnotation(type.getJavaClass(), LongTest.class);
            case null, default -> Optional.empty();
        };
    }
}
