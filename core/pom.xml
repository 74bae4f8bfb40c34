<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.sorcha.peer</groupId>
    <artifactId>sorcha-peer</artifactId>
    <version>0.6.0</version>
  </parent>

  <!-- The protocol. It has no dependency: whatever it needs comes in as an input. -->
  <artifactId>sorcha-peer-core</artifactId>
  <name>Sorcha Peer: protocol</name>
  <description>The protocol of Sorcha Peer as a state machine without I/O.</description>

  <properties>
    <maven.compiler.proc>full</maven.compiler.proc>
    <release.packages>dev.sorcha.peer.core.model</release.packages>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-test-seeds</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
