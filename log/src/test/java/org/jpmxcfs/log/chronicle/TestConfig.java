package org.jpmxcfs.log.chronicle;

import java.nio.file.Path;

/** The settings of the journals in this package's tests, which the build runs once per method. */
final class TestConfig {
    static final String METHOD_PROPERTY = "test.writeMethod";
    static final WriteMethod METHOD =
            WriteMethod.valueOf(System.getProperty(METHOD_PROPERTY, "MAPPED"));

    private TestConfig() {}

    static JournalConfig of(Path directory, String bootId) {
        return JournalConfig.of(directory, bootId).withWriteMethod(METHOD);
    }
}
