<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.sorcha.peer</groupId>
    <artifactId>sorcha-peer</artifactId>
    <version>0.6.0</version>
  </parent>

  <artifactId>sorcha-peer-node</artifactId>
  <name>Sorcha Peer: node</name>
  <description>A Sorcha Peer node to embed: the core connected to its adapters.</description>

  <properties>
    <release.packages>dev.sorcha.peer.node.embed</release.packages>
    <test-jar.phase>package</test-jar.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-base</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-store</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-net</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-telemetry</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-client</artifactId>
    </dependency>
    <!-- An application chooses its own logging backend. With this one, the node can change its log level. -->
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.sorcha.peer</groupId>
      <artifactId>sorcha-peer-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <!-- The version. -->
        <directory>src/main/filtered</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>run-time-libraries</id>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
