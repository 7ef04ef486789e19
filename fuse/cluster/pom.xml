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
  <artifactId>jpmxcfs-cluster</artifactId>
  <name>jpmxcfs cluster</name>
  <description>The engines that order writes, the observer, the procedures of a cluster, and backups.</description>

  <dependencies>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-proxmox</artifactId>
    </dependency>
  </dependencies>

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
          <artifactId>jpmxcfs-proxmox</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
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
                  <argLine>${test.jvm.computing} ${test.jvm.rounds}</argLine>
                  <!-- Each uses all processors. -->
                  <forkCount>1</forkCount>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
