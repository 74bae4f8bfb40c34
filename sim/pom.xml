<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.sorcha.peer</groupId>
    <artifactId>sorcha-peer</artifactId>
    <version>0.6.0</version>
  </parent>

  <!-- A network in one thread, running the same core. -->
  <artifactId>sorcha-peer-sim</artifactId>
  <name>Sorcha Peer: simulator</name>
  <description>Simulates networks of Sorcha Peer nodes in virtual time.</description>

  <properties>
    <maven.compiler.proc>full</maven.compiler.proc>
    <!-- Only the program uses it. -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-core</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-test-seeds</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
