<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.jpmxcfs</groupId>
    <artifactId>jpmxcfs</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>jpmxcfs-log</artifactId>
  <name>jpmxcfs log</name>
  <description>The journal: what happened, in which order.</description>

  <dependencies>
    <dependency>
      <groupId>net.openhft</groupId>
      <artifactId>chronicle-queue</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.jnr</groupId>
      <artifactId>jnr-ffi</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Tests of other modules draw random entries with this module's tests. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>!application</name>
        </property>
      </activation>
      <dependencies>
        <!-- For SkipReporter and HangWatch. -->
        <dependency>
          <groupId>org.junit.platform</groupId>
          <artifactId>junit-platform-launcher</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- The tests of the journal run again with the appender of ZFS and btrfs, and some as on a busy disk. -->
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>plain-appender</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>${is.quick}</skip>
                  <includes>
                    <include>**/chronicle/*Test.java</include>
                  </includes>
                  <groups>!mapped</groups>
                  <reportNameSuffix>plain</reportNameSuffix>
                  <systemPropertyVariables>
                    <test.writeMethod>PLAIN</test.writeMethod>
                  </systemPropertyVariables>
                </configuration>
              </execution>
              <execution>
                <id>busy-disk</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <skip>${is.quick}</skip>
                  <includes>
                    <include>**/chronicle/ChronicleJournalTest.java</include>
                    <include>**/chronicle/DeletedFilesTest.java</include>
                    <include>**/chronicle/FullDiskTest.java</include>
                    <include>**/chronicle/TwoProcessesTest.java</include>
                  </includes>
                  <groups>!mapped</groups>
                  <reportNameSuffix>busy</reportNameSuffix>
                  <systemPropertyVariables>
                    <test.writeMethod>CALLS</test.writeMethod>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
