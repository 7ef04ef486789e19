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
  <artifactId>jpmxcfs-daemon</artifactId>
  <name>jpmxcfs daemon</name>
  <description>The daemon: builds a node, and serves its socket, health and metrics.</description>

  <dependencies>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-mount</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jpmxcfs</groupId>
      <artifactId>jpmxcfs-cluster</artifactId>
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
      </dependencies>
    </profile>
  </profiles>
</project>
