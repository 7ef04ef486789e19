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
  <artifactId>jpmxcfs-bench</artifactId>
  <name>jpmxcfs bench</name>
  <description>Benchmarks, and the checks over all modules.</description>

  <properties>
    <!-- With Java's second compiler: for benchmarks, and for long simulations, which take half the processor time with it. -->
    <test.jvm.computing>${jvm.opens} ${jvm.native} ${jvm.properties} ${test.jvm.limits} -XX:+UseSerialGC</test.jvm.computing>
    <jazzer.version>0.30.0</jazzer.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-fuse</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-log</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-materializer</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For the search for races. -->
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pastalab.fray</groupId>
      <artifactId>fray-runtime</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For the torture: daemons and their clients. -->
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-fuse</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For the faults of journals: random entries. -->
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-log</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- For the simulation: a store in memory, and replicas that are broken on purpose. -->
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-materializer</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-transport</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths>
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>computing</excludedGroups>
              <forkCount>2</forkCount>
            </configuration>
          </execution>
          <execution>
            <id>computing</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>computing</groups>
              <argLine>${test.jvm.computing}</argLine>
              <!-- Each uses all processors. -->
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm.computing}</argLine>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <forkedProcessTimeoutInSeconds>3600</forkedProcessTimeoutInSeconds>
          <!-- Each waits for half of its time. -->
          <forkCount>5</forkCount>
          <runOrder>alphabetical</runOrder>
          <!-- JMH starts JVMs with the class path of this one, which a manifest would hide. -->
          <useManifestOnlyJar>false</useManifestOnlyJar>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- For bench/run. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
          <!-- Only bench/run fuzz calls this. No code depends on Jazzer. -->
          <execution>
            <id>jazzer</id>
            <configuration>
              <outputDirectory>${project.build.directory}/jazzer</outputDirectory>
              <stripVersion>true</stripVersion>
              <artifactItems>
                <artifactItem>
                  <groupId>com.code-intelligence</groupId>
                  <artifactId>jazzer</artifactId>
                  <version>${jazzer.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>com.code-intelligence</groupId>
                  <artifactId>jazzer-api</artifactId>
                  <version>${jazzer.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
