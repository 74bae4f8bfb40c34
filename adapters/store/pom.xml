<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.sorcha.peer</groupId>
    <artifactId>sorcha-peer</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>sorcha-peer-store</artifactId>
  <name>Sorcha Peer: storage</name>
  <description>The transaction log, the databases, repair and backups.</description>

  <properties>
    <maven.compiler.proc>full</maven.compiler.proc>
    <test-jar.phase>package</test-jar.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-base</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <!-- Only the commands backup and restore need it, so applications that embed the node do not get it. -->
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
