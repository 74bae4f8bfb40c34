<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
    child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.sorcha.peer</groupId>
  <artifactId>sorcha-peer</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>
  <name>Sorcha Peer</name>
  <description>A Java implementation of the Sorcha Peer Service, with its clients and its tests.</description>
  <url>${release.home}</url>

  <licenses>
    <license>
      <name>${release.licence}</name>
      <url>${release.home}</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>${release.developer}</name>
    </developer>
  </developers>
  <scm child.scm.url.inherit.append.path="false">
    <url>${release.home}</url>
  </scm>

  <!-- ARCHITECTURE.md shows their dependencies. -->
  <modules>
    <module>tests/seeds</module>
    <module>tests/runner</module>
    <module>core</module>
    <module>sim</module>
    <module>tests/support</module>
    <module>adapters/wire</module>
    <module>adapters/base</module>
    <module>adapters/store</module>
    <module>adapters/topics</module>
    <module>adapters/values</module>
    <module>adapters/net</module>
    <module>adapters/api</module>
    <module>adapters/telemetry</module>
    <module>client</module>
    <module>node</module>
    <module>app</module>
    <module>testkit</module>
    <module>sinks</module>
    <module>package/bom</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The same sources give the same jars: archives carry this date, never the clock's. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.build.timestamp.format>yyyyMMdd-HHmmss</maven.build.timestamp.format>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Annotation processing makes javac read all declarations twice. A module that uses @RecordBuilder sets this to "full". -->
    <maven.compiler.proc>none</maven.compiler.proc>

    <!-- Maven Central asks for these; the publisher writes them here and in bom/pom.xml. The profile "release" requires it. -->
    <release.home>undecided</release.home>
    <release.licence>undecided</release.licence>
    <release.developer>undecided</release.developer>
    <!-- Packages with a reference for applications. -->
    <release.packages>dev.sorcha.peer</release.packages>

    <!-- Set by select-jdk-toolchain at run time; Maven itself may run on an older JDK. -->
    <jdk.range>[25,)</jdk.range>

    <!-- The JUnit tag expression that selects the tests of plain Maven. ./verify uses tests/runner instead. -->
    <tests.selected>!long</tests.selected>
    <!-- With -Dtest or -Dit.test, most modules of the build have no such test. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <!-- A module sets this to "package" if the system tests use its fixtures. -->
    <test-jar.phase>none</test-jar.phase>
    <skipTests>false</skipTests>
    <!-- Its agent costs every test time: only with the profile "coverage". -->
    <jacoco.skip>true</jacoco.skip>
    <!-- JaCoCo's prepare-agent fills this in; empty when it is skipped. -->
    <argLine/>

    <!-- The exec plugin looks this name up in the toolchain, if Maven has selected one. -->
    <java.program>java</java.program>

    <!-- check: fail on a file that is not formatted; fix: rewrite it. -->
    <format.mode>check</format.mode>

    <version.assertj>3.27.7</version.assertj>
    <version.awaitility>4.4.1</version.awaitility>
    <version.archunit>1.5.1</version.archunit>
    <version.accp>2.5.0</version.accp>
    <version.bouncycastle>1.87</version.bouncycastle>
    <version.error-prone>2.54.0</version.error-prone>
    <!-- The version that applications inherit from gRPC and Gson. -->
    <version.error-prone-annotations>2.51.0</version.error-prone-annotations>
    <version.google-java-format>2.0.0</version.google-java-format>
    <version.grpc>1.86.0</version.grpc>
    <version.commons-compress>1.28.0</version.commons-compress>
    <version.commons-io>2.22.0</version.commons-io>
    <version.commons-lang>3.22.0</version.commons-lang>
    <version.commons-text>1.15.0</version.commons-text>
    <version.fastcsv>4.4.1</version.fastcsv>
    <version.gson>2.15.0</version.gson>
    <version.httpcore>5.5.1</version.httpcore>
    <version.jackson>3.3.1</version.jackson>
    <version.jacoco>0.8.16</version.jacoco>
    <version.jline>4.7.1</version.jline>
    <version.jspecify>1.0.1</version.jspecify>
    <version.javalin>7.3.0</version.javalin>
    <version.jazzer>0.30.0</version.jazzer>
    <version.jetty>12.1.16</version.jetty>
    <version.junit>6.1.3</version.junit>
    <version.logback>1.6.10</version.logback>
    <version.micrometer>1.18.1</version.micrometer>
    <version.netty>4.2.22.Final</version.netty>
    <version.nullaway>0.14.4</version.nullaway>
    <version.opentelemetry>1.69.1</version.opentelemetry>
    <version.opentelemetry-proto>1.11.0-alpha</version.opentelemetry-proto>
    <version.picocli>4.7.7</version.picocli>
    <version.protobuf>4.37.1</version.protobuf>
    <version.protoc-gen-grpc>1.86.0</version.protoc-gen-grpc>
    <version.record-builder>53</version.record-builder>
    <version.slf4j>2.0.20</version.slf4j>
    <version.netty-tcnative>2.0.87.Final</version.netty-tcnative>
    <version.sqlite>3.55.0.0</version.sqlite>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- BoringSSL: a handshake of both ends costs a fifth of the JDK's (design/adr/0019). -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-classes</artifactId>
        <version>${version.netty-tcnative}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${version.netty-tcnative}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${version.netty-tcnative}</version>
        <classifier>linux-aarch_64</classifier>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${version.netty-tcnative}</version>
        <classifier>osx-aarch_64</classifier>
      </dependency>
      <!-- Linux's own sockets, on which TCP can be told to try again every second (design/adr/0019). -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-transport-native-epoll</artifactId>
        <version>${version.netty}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-transport-native-epoll</artifactId>
        <version>${version.netty}</version>
        <classifier>linux-aarch_64</classifier>
      </dependency>
      <!-- Netty's list comes before grpc's: the first one wins, and grpc asks for an older Netty. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${version.netty}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The peer port; three times the messages per CPU second of the alternatives we measured. -->
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${version.grpc}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- 4.36 and later need no sun.misc.Unsafe. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${version.protobuf}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- JSON and YAML into records. -->
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${version.jackson}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Below Javalin, which asks for older ones now and then. -->
      <dependency>
        <groupId>org.eclipse.jetty</groupId>
        <artifactId>jetty-bom</artifactId>
        <version>${version.jetty}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty.ee10</groupId>
        <artifactId>jetty-ee10-bom</artifactId>
        <version>${version.jetty}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- The test engine. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${version.junit}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- Not ours to use: grpc and protobuf ask for different ones, so the newer is named. -->
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${version.gson}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${version.error-prone-annotations}</version>
      </dependency>

      <!-- Our own modules. -->
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-sim</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-base</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-wire</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-net</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-telemetry</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-topics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-values</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-app</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-test-seeds</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.sorcha.peer</groupId>
        <artifactId>sorcha-peer-test-support</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- What may be null is in the type; read by NullAway, not needed at run time. -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${version.jspecify}</version>
      </dependency>
      <!-- Marks records that get generated copy methods; the class files do not mention it. -->
      <dependency>
        <groupId>io.soabase.record-builder</groupId>
        <artifactId>record-builder-core</artifactId>
        <version>${version.record-builder}</version>
      </dependency>
      <!-- Makes the node's self-signed certificate, which the JDK has no public API for. -->
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${version.bouncycastle}</version>
      </dependency>
      <!-- Verifies ECDSA natively. Other platforms use Bouncy Castle. -->
      <dependency>
        <groupId>software.amazon.cryptools</groupId>
        <artifactId>AmazonCorrettoCryptoProvider</artifactId>
        <version>${version.accp}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <!-- The store: one file, WAL, group commit. -->
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>${version.sqlite}</version>
      </dependency>
      <!-- Commands and their help. -->
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${version.picocli}</version>
      </dependency>
      <!-- Byte order marks. -->
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${version.commons-io}</version>
      </dependency>
      <!-- Variables in the configuration, and suggestions for mistyped words. -->
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-text</artifactId>
        <version>${version.commons-text}</version>
      </dependency>
      <!-- Commons Text needs a later version than Commons Compress names. -->
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>${version.commons-lang}</version>
      </dependency>
      <!-- Tables of values in CSV. It limits the size of a row, and says whether a cell had quotes. -->
      <dependency>
        <groupId>de.siegmar</groupId>
        <artifactId>fastcsv</artifactId>
        <version>${version.fastcsv}</version>
      </dependency>
      <!-- The commands' HTTP. It starts no threads, and knows no proxies, redirects or retries. -->
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>${version.httpcore}</version>
      </dependency>
      <!-- Backups as tar archives. -->
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-compress</artifactId>
        <version>${version.commons-compress}</version>
        <exclusions>
          <!-- Only its other formats use the codecs. -->
          <exclusion>
            <groupId>commons-codec</groupId>
            <artifactId>commons-codec</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Single keys and the size of a terminal, on every system, without calling stty: the demo's keys. -->
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-terminal</artifactId>
        <version>${version.jline}</version>
      </dependency>
      <!-- Its way to the system by the JDK's foreign functions: no library of its own is unpacked. -->
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline-terminal-ffm</artifactId>
        <version>${version.jline}</version>
      </dependency>
      <!-- The HTTP listeners on loopback (design/adr/0006). -->
      <dependency>
        <groupId>io.javalin</groupId>
        <artifactId>javalin</artifactId>
        <version>${version.javalin}</version>
        <exclusions>
          <!-- No WebSockets here, and nobody to scan classes for annotations: 20 jars less. -->
          <exclusion>
            <groupId>org.eclipse.jetty.ee10.websocket</groupId>
            <artifactId>jetty-ee10-websocket-jetty-server</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.eclipse.jetty.ee10</groupId>
            <artifactId>jetty-ee10-annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Metrics in Prometheus' text format. -->
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${version.micrometer}</version>
      </dependency>
      <!-- Traces by OTLP, with OpenTelemetry's standard settings (design/adr/0033). -->
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${version.opentelemetry}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- OTLP's messages, for a collector in a test. -->
      <dependency>
        <groupId>io.opentelemetry.proto</groupId>
        <artifactId>opentelemetry-proto</artifactId>
        <version>${version.opentelemetry-proto}</version>
      </dependency>
      <!-- The logging API, for us and for every library below us. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${version.slf4j}</version>
      </dependency>
      <!-- grpc-java logs through java.util.logging. -->
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${version.slf4j}</version>
      </dependency>
      <!-- Writes the log; has a JSON encoder of its own. -->
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${version.logback}</version>
      </dependency>

      <!-- Assertions that say what was there. -->
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${version.assertj}</version>
      </dependency>
      <!-- Waits for a condition instead of sleeping, in tests with real sockets. -->
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${version.awaitility}</version>
      </dependency>
      <!-- Fuzzes the parsers of what strangers send. -->
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${version.jazzer}</version>
      </dependency>
      <!-- Keeps the arrows between packages. -->
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${version.archunit}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.soabase.record-builder</groupId>
      <artifactId>record-builder-core</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Finds a JDK 25 for compiling and testing, whatever JDK Maven runs on. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-toolchains-plugin</artifactId>
          <version>3.3.0</version>
        </plugin>
        <!-- Floors and bans, so that an upgrade cannot bring back a known hole. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <!-- Copies application resources. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <!-- Runs javac with lint, Error Prone and NullAway. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
        </plugin>
        <!-- Runs *Test. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <!-- Runs *IT, with real sockets, in verify. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <!-- Tells which lines the tests reach. -->
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>${version.jacoco}</version>
        </plugin>
        <!-- Makes the jars. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <!-- Puts a renamed copy of Jackson's parser into the client's jar. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <!-- Lays out the run-time class path and fetches the formatter. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <execution>
              <!-- Copies the run-time class path, in the modules that give this execution a phase. -->
              <id>run-time-libraries</id>
              <phase>none</phase>
              <goals>
                <goal>copy-dependencies</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <!-- Our modules are built anew at the same version. -->
                <overWriteReleases>true</overWriteReleases>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- Runs the formatter on the toolchain's JDK; plugins that run it inside Maven fail on Java 25 syntax. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
        <!-- Generates Java from the protos; needs no protoc on the machine. -->
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${version.protobuf}</protoc>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${version.protoc-gen-grpc}</version>
                <!-- Without it the stubs want javax.annotation, a dependency for one annotation. -->
                <options>@generated=omit</options>
              </plugin>
            </plugins>
            <!-- Generated code gets a compiler run of its own. -->
            <registerAsCompilationRoot>false</registerAsCompilationRoot>
          </configuration>
        </plugin>
        <!-- The three below come with Maven's life cycle and are pinned only to be the same everywhere. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <!-- The two below make what Maven Central asks for, in the profile "release". -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- The launcher puts every jar that it finds on the class path. -->
            <id>jars-of-other-versions</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>sorcha-peer-*.jar</include>
                    <include>lib/sorcha-peer-*.jar</include>
                  </includes>
                  <excludes>
                    <exclude>*-${project.version}.jar</exclude>
                    <exclude>lib/*-${project.version}.jar</exclude>
                  </excludes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>floors-and-bans</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>3.10</version>
                  <message>Maven 3.10 or later is needed.</message>
                </requireMavenVersion>
                <!-- No library may get an older version than it asks for. -->
                <requireUpperBoundDeps/>
                <bannedDependencies>
                  <excludes>
                    <!-- Older ones have published holes; the advisory that sets each floor is behind it. Libraries
                         without one have no known hole. -->
                    <exclude>io.netty:netty-*:(,4.2.18.Final)</exclude> <!-- CVE-2026-75596 -->
                    <exclude>io.grpc:*:(,1.83.1)</exclude> <!-- CVE-2026-47244 -->
                    <exclude>com.google.protobuf:protobuf-java*:(,4.28.2)</exclude> <!-- CVE-2024-7254 -->
                    <exclude>org.bouncycastle:*:(,1.86)</exclude> <!-- CVE-2026-8763 -->
                    <exclude>org.eclipse.jetty*:*:(,12.1.12)</exclude> <!-- CVE-2026-19203 -->
                    <exclude>tools.jackson*:*:(,3.1.4)</exclude> <!-- CVE-2026-54512 -->
                    <exclude>ch.qos.logback:*:(,1.5.35)</exclude> <!-- CVE-2026-13006 -->
                    <exclude>io.micrometer:*:(,1.16.7)</exclude> <!-- CVE-2026-59296 -->
                    <exclude>io.opentelemetry:*:(,1.62.0)</exclude> <!-- CVE-2026-45292 -->
                    <exclude>com.google.guava:guava:(,32.0.0)</exclude> <!-- CVE-2023-2976 -->
                    <exclude>com.google.code.gson:gson:(,2.8.9)</exclude> <!-- CVE-2022-25647 -->
                    <exclude>org.jetbrains.kotlin:*:(,1.6.0)</exclude> <!-- CVE-2022-24329 -->
                    <exclude>org.xerial:sqlite-jdbc:(,3.51.3.0)</exclude> <!-- loses commits of two connections -->
                    <!-- A second Netty inside a jar, which the floor above would not see. -->
                    <exclude>io.grpc:grpc-netty-shaded</exclude>
                    <!-- Everything logs through SLF4J into Logback. -->
                    <exclude>commons-logging:*</exclude>
                    <exclude>log4j:*</exclude>
                    <exclude>org.apache.logging.log4j:*</exclude>
                  </excludes>
                  <includes>
                    <!-- Has a version count of its own. -->
                    <include>io.netty:netty-tcnative*</include>
                    <!-- The Kafka broker of the tests does not start without it. -->
                    <include>org.apache.logging.log4j:log4j-api:*:jar:test</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <parameters>true</parameters>
          <!-- The profile "checks" adds the static checks. -->
          <compilerArgs>
            <!-- A compiler run is over before the optimising JIT compiler or a parallel collector pays off. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
            <arg>-J-Xms512m</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>io.soabase.record-builder</groupId>
              <artifactId>record-builder-processor</artifactId>
              <version>${version.record-builder}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <proc>none</proc>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>@{argLine} --enable-native-access=ALL-UNNAMED</argLine>
          <groups>${tests.selected}</groups>
          <excludes>
            <!-- Some names of integration tests begin with "Test", which would run them here, too. -->
            <exclude>**/*IT.java</exclude>
            <exclude>**/*$*</exclude>
          </excludes>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <argLine>@{argLine} --enable-native-access=ALL-UNNAMED</argLine>
          <groups>${tests.selected}</groups>
          <!-- Failsafe adds to an existing summary, so an earlier run's failure would fail this one. -->
          <summaryFile>${project.build.directory}/failsafe-reports/summary-${maven.build.timestamp}.xml</summaryFile>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>fixtures</id>
            <phase>${test-jar.phase}</phase>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/fixtures</outputDirectory>
              <archive combine.self="override"/>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.jacoco</groupId>
        <artifactId>jacoco-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>coverage-agent</id>
            <goals>
              <goal>prepare-agent</goal>
            </goals>
            <configuration>
              <includes>
                <include>dev.sorcha.peer.*</include>
              </includes>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <!-- All modules append to one file, because the tests of one module also run the code of others. -->
          <destFile>${maven.multiModuleProjectDirectory}/target/jacoco.exec</destFile>
          <dataFile>${maven.multiModuleProjectDirectory}/target/jacoco.exec</dataFile>
          <excludes>
            <!-- Generated from the protos. -->
            <exclude>dev/sorcha/peer/wire/**</exclude>
            <!-- Generated from records. -->
            <exclude>**/*Builder*</exclude>
          </excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Maven itself runs on an older JDK, so a JDK 25 compiles and tests in processes of its own. -->
      <id>maven-on-older-jdk</id>
      <activation>
        <jdk>(,25)</jdk>
      </activation>
      <properties>
        <maven.compiler.fork>true</maven.compiler.fork>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-toolchains-plugin</artifactId>
            <executions>
              <execution>
                <!-- Maven prints this id when it finds no such JDK, so the id says what to do. -->
                <id>install a JDK 25 or later beside the default one (for example Temurin 25), it need not be the default</id>
                <goals>
                  <goal>select-jdk-toolchain</goal>
                </goals>
                <configuration>
                  <version>${jdk.range}</version>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Maven itself runs on a JDK 25, so one compiler stays warm for all modules (see .mvn/jvm.config). -->
      <id>maven-on-jdk-25</id>
      <activation>
        <jdk>[25,)</jdk>
      </activation>
      <properties>
        <java.program>${java.home}/bin/java</java.program>
      </properties>
    </profile>
    <profile>
      <!-- mvn verify -Pchecks: the format, javac's lint, Error Prone and NullAway. The lint tier of ./verify uses it. -->
      <id>checks</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <compilerArgs combine.children="append">
                <!-- Left out: processing (annotations nobody processes), classfile (annotations of libraries that
                     are not on the class path), serial (we never serialise an exception). -->
                <arg>-Xlint:all,-processing,-classfile,-serial</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.sorcha.peer -XepOpt:NullAway:HandleTestAssertionLibraries=true -XepOpt:NullAway:TreatGeneratedAsUnannotated=true</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${version.error-prone}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${version.nullaway}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>

          <!-- The format of all modules is checked once, in the parent, in one JVM. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>fetch-formatter</id>
                <phase>verify</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.google.googlejavaformat</groupId>
                      <artifactId>google-java-format</artifactId>
                      <version>${version.google-java-format}</version>
                      <classifier>all-deps</classifier>
                      <destFileName>google-java-format.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>format (run ./verify --format)</id>
                <phase>verify</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${java.program}</executable>
                  <arguments>
                    <argument>-XX:+UseSerialGC</argument>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</argument>
                    <argument>--class-path=${project.build.directory}/google-java-format.jar</argument>
                    <argument>${project.basedir}/build/Format.java</argument>
                    <argument>${format.mode}</argument>
                    <argument>${project.basedir}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- ./verify with the option "coverage" records the lines that the tests reach, and then reports them. -->
      <id>coverage</id>
      <properties>
        <jacoco.skip>false</jacoco.skip>
      </properties>
    </profile>
    <profile>
      <!-- These tests use the fixtures of other modules, which a build without tests does not compile. -->
      <id>system-tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <modules>
        <module>tests/system</module>
      </modules>
    </profile>
    <profile>
      <!-- mvn verify -Pbrowser: the dashboard in a real Chromium, too. -->
      <id>browser</id>
      <modules>
        <module>tests/browser</module>
      </modules>
    </profile>
    <profile>
      <!-- mvn deploy -Prelease: also sources, Javadoc and the facts that Maven Central asks for (CONTRIBUTING.md). -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>facts-for-maven-central</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireProperty>
                      <property>release.home</property>
                      <regex>https://.+</regex>
                      <regexMessage>Write the address of the project into the properties of pom.xml.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.licence</property>
                      <regex>(?!undecided).+</regex>
                      <regexMessage>Write the name of the licence into the properties of pom.xml.</regexMessage>
                    </requireProperty>
                    <requireProperty>
                      <property>release.developer</property>
                      <regex>(?!undecided).+</regex>
                      <regexMessage>Write the name of the publisher into the properties of pom.xml.</regexMessage>
                    </requireProperty>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- The fixtures of our tests are not published. Leave out tests/system, which needs them. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>fixtures</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <doclint>none</doclint>
                  <subpackages>${release.packages}</subpackages>
                  <!-- Also what was generated, which the documented classes mention. -->
                  <sourcepath>${project.basedir}/src/main/java:${project.build.directory}/generated-sources/annotations:${project.build.directory}/generated-sources/protobuf</sourcepath>
                  <quiet>true</quiet>
                  <additionalJOptions>
                    <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                    <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
                  </additionalJOptions>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
