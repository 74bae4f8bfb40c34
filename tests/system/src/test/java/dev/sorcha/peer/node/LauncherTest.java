package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the script {@code sorcha-peer} up to the start of Java. */
@Tag("system")
final class LauncherTest {

  /** A checkout with the real script, empty jars and a JDK that prints its arguments. */
  @TempDir private Path home = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "LC_ALL, C, C.UTF-8",
    "LC_CTYPE, POSIX, C.UTF-8",
    "LANG, xx_XX.UTF-8, C.UTF-8",
    "LANG, '', C.UTF-8",
    "LANG, C.UTF-8, ''"
  })
  void withoutAUtf8LocaleItSetsOne(String variable, String value, String expected)
      throws Exception {
    Command bash =
        Command.of("bash", "-c", ". package/launch.sh; use_utf8; printf %s \"${LC_ALL:-}\"")
            .in(Checkout.root())
            .without("LC_.*|LANG")
            .with(variable, value);

    assertThat(bash.run().output()).isEqualTo(expected);
  }

  @Test
  void userWithoutWritePermissionRunsTheLastBuild() throws Exception {
    build();
    Files.createFile(home.resolve("pom.xml"));

    assertThat(startReadOnly())
        .contains("running the last build", "pom.xml is newer")
        .endsWith(" dev.sorcha.peer.app.Main version\n0");
  }

  @Test
  void missingBuildIsReportedWithTheOwnersCommand() throws Exception {
    copyScript();

    assertThat(startReadOnly())
        .startsWith("sorcha-peer: not built")
        .contains("run '" + home + "/sorcha-peer version' as the owner")
        .endsWith("\n78");
  }

  @ParameterizedTest
  @CsvSource({"status, command", "run, node", "demo, demo"})
  void eachKindOfCommandHasItsStartUpCache(String command, String cache) throws Exception {
    build();
    Files.createDirectory(home.resolve("target/caches"));
    for (String made : List.of("command", "node", "demo")) {
      Files.createFile(home.resolve("target/caches/" + made + ".aot"));
    }

    assertThat(start(List.of(home + "/sorcha-peer", command)))
        .contains(" -XX:AOTCache=" + home + "/target/caches/" + cache + ".aot ")
        .endsWith(" dev.sorcha.peer.app.Main " + command + "\n0")
        .doesNotContain(".jar");
  }

  @Test
  void cacheThatIsOlderThanAJarIsNotUsed() throws Exception {
    build();
    Path cache = Files.createDirectory(home.resolve("target/caches")).resolve("command.aot");
    Files.setLastModifiedTime(Files.createFile(cache), FileTime.fromMillis(0));

    assertThat(start(List.of(home + "/sorcha-peer", "status")))
        .doesNotContain("AOTCache")
        .endsWith(" dev.sorcha.peer.app.Main status\n0");
  }

  @Test
  void buildAfterAnEditSkipsChecksAndTrainingAndDropsTheCaches() throws Exception {
    build();
    Files.createFile(home.resolve("target/trained"));
    Files.createFile(Files.createDirectory(home.resolve("target/caches")).resolve("command.aot"));
    Files.createFile(home.resolve("pom.xml"));

    String output = start(List.of(home + "/sorcha-peer", "version"));

    assertThat(output)
        .contains("building, because pom.xml is newer", "without start-up caches")
        .doesNotContain("making the", "AOTCache")
        .endsWith(" dev.sorcha.peer.app.Main version\n0");
    assertThat(home.resolve("target/build.log"))
        .content()
        .contains("package")
        .doesNotContain("checks");
  }

  @ParameterizedTest
  @CsvSource({"bench, demo, node", "run, node, demo", "version, node, demo"})
  void commandTrainsOnlyItsOwnCacheAndOnlyOnce(String command, String own, String other)
      throws Exception {
    buildWithPendingCaches();
    List<String> launch = List.of("sh", "-c", "\"$0\" " + command, home + "/sorcha-peer");

    assertThat(start(launch)).contains("making the " + own + "'s").endsWith(command + "\n0");
    assertThat(start(launch)).doesNotContain("making the");
    assertThat(home.resolve("target/caches/" + other + ".pending")).exists();
  }

  @Test
  void shortCommandsAndHelpDoNotWaitForACache() throws Exception {
    buildWithPendingCaches();

    assertThat(start(List.of(home + "/sorcha-peer", "status"))).doesNotContain("making the");
    assertThat(start(List.of(home + "/sorcha-peer", "run", "--help"))).doesNotContain("making the");
  }

  @Test
  void demoWaitsForACacheOnlyOnRequest() throws Exception {
    copyScript();

    assertThat(start(List.of(home + "/sorcha-peer", "demo", "--nodes", "50")))
        .contains("building")
        .doesNotContain("making the")
        .endsWith("Main demo --nodes 50\n0");
    assertThat(start(List.of("env", "SORCHA_PEER_BUILD=full", home + "/sorcha-peer", "demo")))
        .contains("making the demo's");
  }

  @Test
  void firstUseOfASinkKeepsTheJarsAndCachesOfTheNode() throws Exception {
    copyScript();
    assertThat(start(List.of(home + "/sorcha-peer", "demo"))).contains("building");
    createJars("app", "sim");
    Path cache = Files.createFile(home.resolve("target/caches/command.aot"));

    assertThat(start(List.of(home + "/sorcha-peer-sink", "sink.yaml"))).contains("building");

    assertThat(start(List.of(home + "/sorcha-peer", "status")))
        .contains("-XX:AOTCache=" + cache)
        .doesNotContain("building");
  }

  private void buildWithPendingCaches() throws IOException {
    build();
    Path caches = Files.createDirectory(home.resolve("target/caches"));
    Files.createFile(caches.resolve("demo.pending"));
    Files.createFile(caches.resolve("node.pending"));
  }

  @Test
  void neverRunsTheJarsAlthoughASourceIsNewer() throws Exception {
    build();
    Files.createFile(home.resolve("pom.xml"));

    assertThat(start(List.of("env", "SORCHA_PEER_BUILD=never", home + "/sorcha-peer", "version")))
        .doesNotContain("building")
        .endsWith(" dev.sorcha.peer.app.Main version\n0");
  }

  @Test
  void sinksAreBuiltWhenTheirJarIsMissingAndThenRunWithoutABuild() throws Exception {
    build();
    Files.createFile(home.resolve("target/trained"));
    List<String> sink = List.of(home + "/sorcha-peer-sink", "sink.yaml");

    assertThat(start(sink)).contains("building");
    assertThat(home.resolve("target/build.log")).content().contains("-pl sinks ");

    createJars("sinks");
    assertThat(start(sink))
        .doesNotContain("building")
        .endsWith("/jvm/sink dev.sorcha.peer.sinks.Main sink.yaml\n0");
  }

  @Test
  void classesOfAnEarlierBuildAreDeletedOnlyAfterAPomHasChanged() throws Exception {
    build();
    Files.createFile(home.resolve("target/trained"));
    Path pom = Files.writeString(home.resolve("pom.xml"), "first");
    Path classes = home.resolve("node/target/classes");
    List<String> launch = List.of(home + "/sorcha-peer", "version");

    Files.createDirectories(classes);
    assertThat(start(launch)).contains("building");
    assertThat(classes).as("classes of an unknown build").doesNotExist();

    Files.createDirectories(classes);
    assertThat(start(launch)).contains("building");
    assertThat(classes).exists();

    Files.writeString(pom, "second");
    assertThat(start(launch)).contains("building");
    assertThat(classes).doesNotExist();
  }

  @Test
  void largeBenchTouchesNoMemoryInAdvance() throws Exception {
    build();

    assertThat(start(List.of(home + "/sorcha-peer", "bench", "--nodes", "100")))
        .containsSubsequence("/large-demo ", "-XX:-AlwaysPreTouch");
    assertThat(start(List.of(home + "/sorcha-peer", "demo", "--nodes", "100")))
        .doesNotContain("-XX:-AlwaysPreTouch");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SORCHA_PEER_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void optionsOfTheNodeNeitherBreakACommandNorEnterItsOutput(String variable) throws Exception {
    String options = "-Xms200m -XX:+UseG1GC -Xlog:gc -XX:+PrintCommandLineFlags -Dkept=yes";

    assertThat(probeJvm("backup", variable, options)).isEqualTo("Copy yes 4\n");
    assertThat(probeJvm("run", variable, options)).contains("Using G1", "G1 Young Generation yes");
  }

  @Test
  void jvmStoresNoMachineCodeInAStartUpCache() throws Exception {
    assertThat(probeJvm("run", "SORCHA_PEER_OPTS", "-XX:+PrintFlagsFinal"))
        .containsPattern("AOTAdapterCaching += false .*command line")
        .containsPattern("AOTStubCaching += false .*command line");
  }

  @Test
  void nodeHasNoPeriodicCollections() throws Exception {
    assertThat(probeJvm("run", "SORCHA_PEER_OPTS", "-XX:+PrintFlagsFinal"))
        .containsPattern("G1PeriodicGCInterval += 0 .*default");
  }

  @Test
  void leafRuntimeHasTheSerialCollectorAndTheFirstCompilerAlone() throws Exception {
    assertThat(probeJvm("run", "SORCHA_PEER_RUNTIME", "leaf")).contains("Copy null 1");
  }

  /** Returns the standard output of a real JVM that has the flags of a command. */
  private String probeJvm(String command, String variable, String options) throws Exception {
    String script = ". package/launch.sh; launch \"$0\" package/jvm /nonexistent " + command;
    Path java = home.resolve("java");
    // Replaces the program's main class and its command by the probe.
    Files.writeString(
        java,
        "#!/usr/bin/env bash\nexec '%s/bin/java' \"${@:1:$#-2}\" '%s'\n"
            .formatted(System.getProperty("java.home"), Probe.class.getName()));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    URI classes = Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    return Command.of("sh", "-euc", script, java)
        .in(Checkout.root())
        .separateErrors()
        .without(".*_(OPTS|OPTIONS)")
        .with(variable, options)
        .with("CLASSPATH", Path.of(classes))
        .output();
  }

  /** Prints the JVM's collector, a property and its highest compiler. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) {
      String collector = ManagementFactory.getGarbageCollectorMXBeans().getFirst().getName();
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      String compiler = jvm.getVMOption("TieredStopAtLevel").getValue();
      System.out.println(String.join(" ", collector, System.getProperty("kept"), compiler));
    }
  }

  private void build() throws IOException {
    copyScript();
    createJars("app", "sim");
    Path stamp = Files.createFile(Files.createDirectory(home.resolve("target")).resolve("built"));
    Files.setLastModifiedTime(stamp, FileTime.fromMillis(0));
  }

  private void createJars(String... modules) throws IOException {
    for (String module : modules) {
      Path target = Files.createDirectories(home.resolve(module + "/target"));
      Files.createFile(target.resolve("sorcha-peer-" + module + "-0.5.0.jar"));
    }
  }

  private void copyScript() throws IOException {
    Files.createDirectories(home.resolve("build"));
    Files.createDirectories(home.resolve("package"));
    for (String file :
        List.of(
            "sorcha-peer",
            "sorcha-peer-sink",
            "build/clean.sh",
            "build/jdk.sh",
            "build/train.sh",
            "package/launch.sh")) {
      Files.copy(Checkout.file(file), home.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Path programs = Files.createDirectories(home.resolve("jdk/bin"));
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    for (String name : List.of("java", "javac", "mvn")) {
      Path program = Files.writeString(programs.resolve(name), "#!/bin/sh\necho \"$@\"\n");
      assertThat(program.toFile().setExecutable(true)).isTrue();
    }
  }

  /** Starts the script where its user may not write. Root may write anywhere, so it steps down. */
  private String startReadOnly() throws Exception {
    assertThat(start(List.of("chmod", "-R", "a=rX", home.toString()))).isEqualTo("0");
    List<String> command = new ArrayList<>();
    if (Files.isWritable(home)) {
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    command.addAll(List.of(home + "/sorcha-peer", "version"));
    return start(command);
  }

  /** Returns the output, and the exit code as its last line. */
  private String start(List<String> command) throws Exception {
    Command.Ended ended =
        Command.of(command)
            .with("SORCHA_PEER_JAVA_HOME", home.resolve("jdk"))
            .without("SORCHA_PEER_(OPTS|BUILD)")
            .run();
    return ended.output() + ended.exitCode();
  }
}
