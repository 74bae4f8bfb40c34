package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resolves the dependencies of an application that uses the node's artefact. */
@Tag("system")
class DependantIT {

  private static final List<String> EMBEDDED_MODULES =
      List.of(
          "core",
          "adapters/base",
          "adapters/wire",
          "adapters/store",
          "adapters/topics",
          "adapters/values",
          "adapters/net",
          "adapters/api",
          "adapters/telemetry",
          "client",
          "node");
  private static final String VERSION = Checkout.version();
  private static final Path LOCAL = Path.of(System.getProperty("user.home"), ".m2", "repository");

  /** Libraries needed only for compilation. */
  private static final Set<String> ANNOTATIONS = Set.of("jspecify");

  /** A platform with older libraries. */
  private static final String PLATFORM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>app</groupId><artifactId>platform</artifactId><version>1</version>
        <packaging>pom</packaging>
        <dependencyManagement><dependencies>
          <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId>
            <version>4.1.1.Final</version></dependency>
          <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId>
            <version>3.40.0.0</version></dependency>
        </dependencies></dependencyManagement>
      </project>
      """;

  @TempDir Path root;

  @Test
  void applicationsInheritTheTestedLibraryVersions() throws Exception {
    assertThat(librariesOf("")).isSubsetOf(tested());
  }

  @Test
  void applicationsInheritNoParserTerminalOrLoggingBackend() throws Exception {
    assertThat(librariesOf(""))
        .anyMatch(jar -> jar.startsWith("slf4j-api"))
        .noneMatch(jar -> jar.matches("(picocli|jline|logback|jul-to-slf4j).*"));
  }

  @Test
  void ourVersionsPrecedeThoseOfAPlatform() throws Exception {
    Path platform = Files.createDirectories(root.resolve("m2/app/platform/1"));
    Files.writeString(platform.resolve("platform-1.pom"), PLATFORM);
    String imports =
        "<dependencyManagement><dependencies>%s%s</dependencies></dependencyManagement>"
            .formatted(
                imported("dev.sorcha.peer", "sorcha-peer-bom", VERSION),
                imported("app", "platform", "1"));
    assertThat(librariesOf(imports)).isSubsetOf(tested());
  }

  private static String imported(String group, String name, String version) {
    return """
    <dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>
      <type>pom</type><scope>import</scope></dependency>
    """
        .formatted(group, name, version);
  }

  @Test
  void versionsOfTheBomAreThoseOfTheBuild() throws Exception {
    Map<String, String> build = properties(Checkout.file("pom.xml"));
    assertThat(properties(Checkout.file("package/bom/pom.xml")))
        .hasSizeGreaterThan(15)
        .allSatisfy((name, value) -> assertThat(build).containsEntry(name, value));
  }

  @Test
  void jarFindsTheLibrariesBesideIt() throws Exception {
    Path jar = Checkout.file("app/target/sorcha-peer-app-" + VERSION + ".jar");
    String said = Command.of(Command.JAVA, "-jar", jar, "--version").output();

    assertThat(said).startsWith("sorcha-peer " + VERSION + " (Java ");
    assertThat(said.matches("(?s).*, commit \\p{XDigit}{8,}(-dirty)?\\)\\s*"))
        .as("names a commit: %s", said)
        .isEqualTo(Files.exists(Checkout.file(".git")));
  }

  private static Map<String, String> properties(Path pom) throws IOException {
    return Pattern.compile("<((?:version|release)\\.[\\w-]+)>([^<]+)</")
        .matcher(Files.readString(pom))
        .results()
        .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
  }

  private static Set<String> tested() throws IOException {
    try (Stream<Path> ours = Files.list(Checkout.file("app/target/lib"))) {
      return names(ours);
    }
  }

  /**
   * Returns the libraries of an application that depends on the node.
   *
   * @param management versions that the application chooses
   */
  private Set<String> librariesOf(String management) throws Exception {
    assumeTrue(Files.isDirectory(LOCAL), "no local Maven repository at " + LOCAL);
    Path artefacts = root.resolve("m2");
    install(artefacts, "sorcha-peer", Checkout.file("pom.xml"));
    install(artefacts, "sorcha-peer-bom", Checkout.file("package/bom/pom.xml"));
    for (String module : EMBEDDED_MODULES) {
      Path folder = Checkout.file(module);
      String name = "sorcha-peer-" + folder.getFileName();
      String jar = name + "-" + VERSION + ".jar";
      install(artefacts, name, folder.resolve("pom.xml"));
      Files.copy(folder.resolve("target").resolve(jar), folder(artefacts, name).resolve(jar));
    }
    Path pom = Files.writeString(root.resolve("pom.xml"), pom(management));
    Path found = root.resolve("class-path");

    Command.of("mvn", "-B", "-q", "-Dmaven.repo.local=" + artefacts, "-f", pom)
        .arguments("org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath")
        .arguments("-DincludeScope=runtime", "-Dmdep.outputFile=" + found)
        .timeout(Duration.ofMinutes(2))
        .succeed();

    return names(Stream.of(Files.readString(found).split(":")).map(Path::of));
  }

  private static Set<String> names(Stream<Path> jars) {
    return jars.map(jar -> jar.getFileName().toString().strip())
        .filter(name -> ANNOTATIONS.stream().noneMatch(name::startsWith))
        .filter(name -> !name.startsWith("sorcha-peer"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Path folder(Path repository, String name) {
    return repository.resolve("dev/sorcha/peer").resolve(name).resolve(VERSION);
  }

  private static void install(Path repository, String name, Path pom) throws IOException {
    Path folder = Files.createDirectories(folder(repository, name));
    Files.copy(pom, folder.resolve(name + "-" + VERSION + ".pom"));
  }

  private static String pom(String management) {
    String near = "<id>near</id><url>" + LOCAL.toUri() + "</url>";
    return """
    <project>
      <modelVersion>4.0.0</modelVersion>
      <groupId>app</groupId><artifactId>app</artifactId><version>1</version>
      <repositories><repository>%s</repository></repositories>
      <pluginRepositories><pluginRepository>%s</pluginRepository></pluginRepositories>
      %s
      <dependencies><dependency>
        <groupId>dev.sorcha.peer</groupId><artifactId>sorcha-peer-node</artifactId>
        <version>%s</version>
      </dependency></dependencies>
    </project>
    """
        .formatted(near, near, management, VERSION);
  }
}
