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
  <name>jpmxcfs fuse</name>
  <description>The mount, the daemon and the command line.</description>

  <dependencies>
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
      <groupId>com.github.serceman</groupId>
      <artifactId>jnr-fuse</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- What operators watch, and the server that shows it. -->
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-http2</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
    </dependency>
    <!-- The page: resources/org/jpmxcfs/fuse/http/page/files.txt names the files that are served of them. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>lit-html</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
  </dependencies>

  <!-- What runs lies in target/jpmxcfs: jpmxcfs.jar, the libraries it names in lib/, their native parts in native/. -->
  <properties>
    <app.dir>${project.build.directory}/jpmxcfs</app.dir>
  </properties>

  <build>
    <finalName>jpmxcfs</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${app.dir}</outputDirectory>
          <archive>
            <addMavenDescriptor>false</addMavenDescriptor>
            <manifest>
              <mainClass>org.jpmxcfs.fuse.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <classpathLayoutType>simple</classpathLayoutType>
            </manifest>
            <!-- The same doors into the JDK as jvm.opens in the parent pom. -->
            <manifestEntries>
              <Add-Opens>java.base/java.lang.reflect java.base/sun.nio.ch</Add-Opens>
              <Add-Exports>java.base/jdk.internal.ref</Add-Exports>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
        <executions>
          <!-- Programs that gather evidence use the daemons, clusters and clients of this module's tests. -->
          <execution>
            <id>test-jar</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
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
              <outputDirectory>${app.dir}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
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
          <!-- Unpacked once here instead of into /tmp at every start, where it costs time and may be forbidden. -->
          <execution>
            <id>native-parts</id>
            <phase>package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${app.dir}/native</outputDirectory>
              <includeArtifactIds>jffi,sqlite-jdbc</includeArtifactIds>
              <includes>jni/x86_64-Linux/*.so,jni/aarch64-Linux/*.so,org/sqlite/native/Linux/x86_64/*.so,org/sqlite/native/Linux/aarch64/*.so</includes>
              <fileMappers>
                <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  <pattern>^(?:jni|org/sqlite/native/Linux)/([a-z0-9_]+)(?:-Linux)?/</pattern>
                  <replacement>$1/</replacement>
                </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
              </fileMappers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The software bill of materials, for the package and the tarball. -->
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <outputFormat>json</outputFormat>
              <outputDirectory>${app.dir}</outputDirectory>
              <outputName>sbom.cdx</outputName>
              <skipAttach>true</skipAttach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- After the libraries are there: makes them ready for archives of classes, and writes build-id. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>seal-application</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <argument>${app.dir}/lib/*</argument>
                <argument>${project.basedir}/src/build/SealApplication.java</argument>
                <argument>${app.dir}</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Beside the jar, not in it: an archive of classes stays good for commits that change no class. -->
          <execution>
            <id>version</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/src/build/version</executable>
              <outputFile>${app.dir}/version</outputFile>
            </configuration>
          </execution>
          <!-- fuse/target/jpmxcfs.deb: made by `mvn verify`, -DskipTests or not. -->
          <execution>
            <id>debian-package</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.basedir}/src/deb/make</executable>
              <environmentVariables>
                <JAVA_HOME>${java.home}</JAVA_HOME>
                <!-- Only tests install it; to compress it takes three times as long as the rest. -->
                <DPKG_DEB_COMPRESSOR_TYPE>none</DPKG_DEB_COMPRESSOR_TYPE>
              </environmentVariables>
              <arguments>
                <argument>${app.dir}</argument>
                <argument>${project.build.directory}/jpmxcfs.deb</argument>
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
              <executable>${project.basedir}/bin/jpmxcfs</executable>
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
      <!-- The classes named *IT run the program in target/jpmxcfs and mount it for real. -->
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <forkedProcessTimeoutInSeconds>7200</forkedProcessTimeoutInSeconds>
          <!-- Six at a time: each mounts in a directory of its own, and mostly waits. -->
          <forkCount>6</forkCount>
          <!-- The same order everywhere, which ends with tests that compute, not with those that wait. -->
          <runOrder>reversealphabetical</runOrder>
          <!-- Java reads the names of files by the locale; those in the tests are UTF-8. -->
          <environmentVariables>
            <LC_ALL>C.UTF-8</LC_ALL>
            <!-- Daemons are as short-lived as tests. This does not reach booted systems; SystemdIT has the default options. -->
            <JPMXCFS_JAVA_OPTS>${test.jvm.short}</JPMXCFS_JAVA_OPTS>
            <!-- A busy machine may need it; only what hangs is ended. -->
            <JPMXCFS_MOUNT_TIMEOUT>600</JPMXCFS_MOUNT_TIMEOUT>
          </environmentVariables>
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
        <!-- Holds the answers of /api/v1 against their description. -->
        <dependency>
          <groupId>com.networknt</groupId>
          <artifactId>json-schema-validator</artifactId>
          <scope>test</scope>
        </dependency>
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
        <dependency>
          <groupId>org.seleniumhq.selenium</groupId>
          <artifactId>selenium-chrome-driver</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
