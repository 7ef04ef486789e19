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
  <artifactId>jpmxcfs-transport</artifactId>
  <name>jpmxcfs transport</name>
  <description>Total order: one sequence of entries for all nodes; local IPC.</description>

  <dependencies>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-log</artifactId>
    </dependency>
    <dependency>
      <groupId>com.github.jnr</groupId>
      <artifactId>jnr-ffi</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- What links to other nodes run on. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <!-- The JDK reads certificates and signs, but can not make a certificate. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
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
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <!-- glibc overwrites freed memory, so a use of it in libqb or libcpg fails every time. -->
            <FOR_TESTS_MALLOC_PERTURB_>165</FOR_TESTS_MALLOC_PERTURB_>
          </environmentVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>computing,${test.tier.excluded},${test.excluded}</excludedGroups>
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
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Tests of a whole node use the IPC client of this module's tests. -->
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
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-log</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
