package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of a guide, or the README's short path, in one shell and checks their output.
 * Only the ports are replaced, by free ones.
 */
@Tag("system")
final class TutorialPageIT {

  /** A block of commands, and the block of expected output if one follows it directly. */
  private static final Pattern STEP =
      Pattern.compile("```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?", Pattern.DOTALL);

  private static final String END_OF_STEP = "--- end of step ---";

  @TempDir Path root;

  private Duration scriptTimeout = Duration.ofMinutes(5);

  private record Step(String commands, List<String> expected) {}

  @Test
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void commandsPrintWhatThePageShows() throws Exception {
    follow("tutorial", 7);
  }

  @Test
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void vesselPrintsWhatThePageShows() throws Exception {
    Path jar = SinkPackage.jar();
    SinkPackage.assumeMosquitto();
    install(
        "sorcha-peer-sink",
        "'%s' -XX:TieredStopAtLevel=1 -Xmx128m -jar '%s'".formatted(Command.JAVA, jar));
    install("python3", "'" + PythonPackage.installIn(root.resolve("python")) + "'");
    Files.createSymbolicLink(root.resolve("deploy"), Checkout.file("deploy"));

    String printed = follow("examples/vessel/README.md", "vessel", 4);

    assertThat(printed).doesNotContain("valve open");
  }

  @Test
  @Timeout(value = 11, unit = TimeUnit.MINUTES)
  void ledgerPrintsWhatThePageShows() throws Exception {
    // The page starts eight nodes, one after the other.
    scriptTimeout = Duration.ofMinutes(10);
    install("python3", "'" + PythonPackage.installIn(root.resolve("python")) + "'");
    Files.createSymbolicLink(root.resolve("examples"), Checkout.file("examples"));

    String printed = follow("ledger", 5);

    assertThat(printed).doesNotContain("pay eve");
  }

  @Test
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void restRoutesAnswerCurlAsTheConformancePageShows() throws Exception {
    follow("conformance", 1);
  }

  /** The README gives each node a terminal. Here they run in the background instead. */
  @Test
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void shortPathOfTheReadmeDeliversToASecondNode() throws Exception {
    Files.createSymbolicLink(root.resolve("docs"), Checkout.file("docs"));
    String port = "" + Ports.unused();
    String shortPath =
        steps(Checkout.read("README.md"))
            .get(1)
            .commands()
            .replace("\\\n", "")
            .replace(":5001", ":" + port)
            .replaceAll("(?m)^\\./sorcha-peer run ", "start $0")
            .replace("./sorcha-peer peers", "await_delivery; ./sorcha-peer peers");
    String script =
        """
        export PeerService__ListenPort=%s PeerService__ApiPort=0
        export PeerService__ApiGrpcPort=0 PeerService__TelemetryPort=0
        set -e
        trap 'kill $(jobs -p); wait' EXIT
        start() {
          log=$(mktemp -p .)
          "$@" > "$log" 2>&1 &
          until grep -E '^ready|FAIL' "$log"; do kill -0 $!; sleep 0.2; done
        }
        await_delivery() {
          until ./sorcha-peer get %s --data-dir two; do kill -0 $!; sleep 0.2; done
          echo
        }
        %s
        """
            .formatted(port, TxId.hash("order 1".getBytes(UTF_8)).hex(), shortPath);

    String printed = run(List.of(new Step(script, List.of())));

    assertThat(missing(List.of("order 1", "… 127.0.0.1:… online", "http://…/admin/…"), printed))
        .as(printed)
        .isEmpty();
    assertThat(printed).contains(END_OF_STEP);
  }

  /** Writes a script into the folder that the pages put on the path. */
  private void install(String name, String command) throws IOException {
    Path script = Files.writeString(root.resolve(name), "#!/bin/sh\nexec " + command + " \"$@\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private String follow(String name, int minOutputs) throws Exception {
    return follow("docs/start/" + name + ".md", name, minOutputs);
  }

  /** Follows a page, which works in a folder that it then deletes, and returns all output. */
  private String follow(String page, String folder, int minOutputs) throws Exception {
    List<Step> steps = steps(withFreePorts(Checkout.read(page)));
    assertThat(steps)
        .filteredOn(step -> !step.expected().isEmpty())
        .hasSizeGreaterThanOrEqualTo(minOutputs);

    String[] outputs = run(steps).split(END_OF_STEP, -1);

    assertThat(outputs).hasSize(steps.size() + 1);
    for (int i = 0; i < steps.size(); i++) {
      assertThat(missing(steps.get(i).expected(), outputs[i]))
          .as("%s printed:%n%s", steps.get(i).commands(), outputs[i])
          .isEmpty();
    }
    assertThat(root.resolve(folder)).doesNotExist();
    return String.join("", outputs);
  }

  @Test
  void eachExpectedLineNeedsItsOwnMatchingLine() {
    assertThat(missing(List.of("ready … ms", "ready … ms", "order 1"), "ready  7 ms\norder 12"))
        .containsExactly("ready … ms", "order 1");
  }

  private static List<Step> steps(String page) {
    return STEP.matcher(page)
        .results()
        .map(found ->
            new Step(
                found.group(1),
                found.group(2) == null ? List.of() : found.group(2).lines().toList()))
        .toList();
  }

  private static String withFreePorts(String page) throws IOException {
    List<Integer> free = List.of(Ports.unused(), Ports.unused(), Ports.unused(), Ports.unused());
    return Pattern.compile("\\b510([1-4])\\b")
        .matcher(page)
        .replaceAll(port -> "" + free.get(Integer.parseInt(port.group(1)) - 1));
  }

  private String run(List<Step> steps) throws IOException, InterruptedException {
    InstalledProgram.in(root);
    Path script = root.resolve("steps.sh");
    Files.writeString(
        script,
        steps.stream()
            .map(step -> step.commands() + "echo '" + END_OF_STEP + "'\n")
            .collect(Collectors.joining()));
    return Command.of("bash", script)
        .in(root)
        .with("PATH", root + ":" + System.getenv("PATH"))
        // A mistake on the page must not make the test contact public servers or the router.
        .with(Command.NO_ADDRESS_LOOKUP)
        .timeout(scriptTimeout)
        .run()
        .output();
  }

  /** Returns the expected lines that were not printed. Order and column widths do not matter. */
  private static List<String> missing(List<String> expected, String output) {
    List<String> printed = new ArrayList<>(output.lines().map(TutorialPageIT::squeezed).toList());
    List<String> missing = new ArrayList<>();
    for (String line : expected) {
      String pattern =
          Arrays.stream(squeezed(line).split("…", -1))
              .map(Pattern::quote)
              .collect(Collectors.joining(".*"));
      printed.stream()
          .filter(candidate -> candidate.matches(pattern))
          .findFirst()
          .ifPresentOrElse(printed::remove, () -> missing.add(line));
    }
    return missing;
  }

  private static String squeezed(String line) {
    return line.strip().replaceAll("\\s+", " ");
  }
}
