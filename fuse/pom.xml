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
  <artifactId>jpmxcfs-fuse</artifactId>
  <packaging>pom</packaging>
  <name>jpmxcfs fuse</name>
  <description>The program, in modules. Neither the daemon nor the history depends on the other.</description>

  <modules>
    <module>base</module>
    <module>mount</module>
    <module>proxmox</module>
    <module>cluster</module>
    <module>daemon</module>
    <module>history</module>
    <module>app</module>
    <module>system-tests</module>
  </modules>

  <properties>
    <!-- This directory, as the modules see it. -->
    <fuse.dir>${project.basedir}/..</fuse.dir>
    <!-- What runs: jpmxcfs.jar, the libraries it names in lib/, their native parts in native/. -->
    <app.dir>${fuse.dir}/target/jpmxcfs</app.dir>
  </properties>

  <build>
    <plugins>
      <!-- The fixtures of a module's tests also serve the modules that depend on it. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-jar</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skipIfEmpty>true</skipIfEmpty>
            </configuration>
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
        <!-- The journal in memory. -->
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-log</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <!-- The database as pmxcfs writes it. -->
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-materializer</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <!-- The client on the real libqb. -->
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-transport</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
