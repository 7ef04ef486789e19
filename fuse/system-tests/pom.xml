<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.jpmxcfs</groupId>
    <artifactId>jpmxcfs-fuse</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>jpmxcfs-system-tests</artifactId>
  <name>jpmxcfs system-tests</name>
  <description>Tests of the built program, with real mounts, processes and networks; and of the architecture.</description>

  <dependencies>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-app</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- What bench/run torture needs besides. -->
          <execution>
            <id>test-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/test-lib</outputDirectory>
              <includeGroupIds>org.junit.jupiter,org.junit.platform,org.opentest4j</includeGroupIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- fuse/target/jpmxcfs.deb: made by `mvn verify` beyond the quick tier, -DskipTests or not. -->
          <execution>
            <id>debian-package</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${is.quick}</skip>
              <executable>${fuse.dir}/src/deb/make</executable>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
                <!-- Only tests install it; to compress it takes three times as long as the rest. -->
                <DPKG_DEB_COMPRESSOR_TYPE>none</DPKG_DEB_COMPRESSOR_TYPE>
              </environmentVariables>
              <arguments>
                <argument>${app.dir}</argument>
                <argument>${fuse.dir}/target/jpmxcfs.deb</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Otherwise the first daemon would have it made beside the tests, and many start without: for twice the
               processor time. Where nothing can be mounted there is none. -->
          <execution>
            <id>class-archive</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${is.quick}</skip>
              <executable>${fuse.dir}/bin/jpmxcfs</executable>
              <environmentVariables>
                <JPMXCFS_BUILT>true</JPMXCFS_BUILT>
                <JPMXCFS_JAVA_OPTS>${test.jvm.short} -XX:CompileThresholdScaling=2</JPMXCFS_JAVA_OPTS>
              </environmentVariables>
              <arguments>
                <argument>--make-class-archive</argument>
                <argument>--local</argument>
              </arguments>
              <successCodes>
                <successCode>0</successCode>
                <successCode>1</successCode>
              </successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The classes named *IT run the program in fuse/target/jpmxcfs and mount it for real. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <!-- The same order everywhere, which ends with tests that compute, not with those that wait. -->
          <runOrder>reversealphabetical</runOrder>
          <environmentVariables>
            <!-- Daemons are as short-lived as tests. This does not reach booted systems; SystemdIT has the default options. -->
            <FOR_TESTS_JPMXCFS_JAVA_OPTS>${test.jvm.short} -XX:CompileThresholdScaling=2 -XX:ThreadPriorityPolicy=0</FOR_TESTS_JPMXCFS_JAVA_OPTS>
            <!-- A busy machine may need it; only what hangs is ended. -->
            <FOR_TESTS_JPMXCFS_MOUNT_TIMEOUT>600</FOR_TESTS_JPMXCFS_MOUNT_TIMEOUT>
          </environmentVariables>
          <systemPropertyVariables>
            <!-- A history process that no test asks would cost each daemon 2 s of processor time. -->
            <test.historyOnRequest>true</test.historyOnRequest>
          </systemPropertyVariables>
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
          <artifactId>jpmxcfs-base</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-mount</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-proxmox</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-cluster</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-daemon</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-history</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jpmxcfs</groupId>
          <artifactId>jpmxcfs-app</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId>
          <artifactId>archunit</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.seleniumhq.selenium</groupId>
          <artifactId>selenium-chrome-driver</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
