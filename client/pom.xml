<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.sorcha.peer</groupId>
    <artifactId>sorcha-peer</artifactId>
    <version>0.6.0</version>
  </parent>

  <!-- For applications of their own process. It adds no dependency to theirs. -->
  <artifactId>sorcha-peer-client</artifactId>
  <name>Sorcha Peer: client</name>
  <description>Client of a running Sorcha Peer node, without dependencies.</description>

  <dependencies>
    <!-- Optional, so that applications do not inherit it: the installed jar has a renamed copy. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <relocations>
            <relocation>
              <pattern>tools.jackson.core</pattern>
              <shadedPattern>dev.sorcha.shaded.jackson.core</shadedPattern>
            </relocation>
            <!-- Under their own names, these two would seem to be about the whole jar. -->
            <relocation>
              <pattern>META-INF/LICENSE</pattern>
              <shadedPattern>META-INF/jackson-core-LICENSE</shadedPattern>
            </relocation>
            <relocation>
              <pattern>META-INF/NOTICE</pattern>
              <shadedPattern>META-INF/jackson-core-NOTICE</shadedPattern>
            </relocation>
          </relocations>
          <filters>
            <filter>
              <artifact>tools.jackson.core:jackson-core</artifact>
              <excludes>
                <exclude>module-info.class</exclude>
                <exclude>META-INF/MANIFEST.MF</exclude>
                <exclude>META-INF/services/**</exclude>
                <exclude>META-INF/versions/**</exclude>
              </excludes>
            </filter>
          </filters>
        </configuration>
        <executions>
          <execution>
            <!-- Shading always writes the jar anew, so at "package" every build would recompile all of its users.
                 Those in this build have jackson-core anyway. -->
            <id>jar-to-install</id>
            <phase>verify</phase>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
          <execution>
            <id>same-jar-for-system-tests</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/shaded/sorcha-peer-client.jar</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
