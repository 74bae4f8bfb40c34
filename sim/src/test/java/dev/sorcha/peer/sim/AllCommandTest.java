package dev.sorcha.peer.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class AllCommandTest {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path folder;

  private int run(String... args) {
    return SimulateCommand.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(args);
  }

  private String scenarios(String... lines) throws IOException {
    return Files.write(folder.resolve("scenarios.txt"), List.of(lines)).toString();
  }

  @Test
  void comparesFiguresWithTheirBounds() throws IOException {
    String file =
        scenarios(
            "# two of them",
            "",
            "two nodes | coverage = 1; last <= 77 | --nodes 2",
            "lost ones | coverage = 1; ms, p99 | lost --nodes 4 --percent 5 --transactions 2");

    assertThat(run("all", file)).isZero();
    assertThat(out.toString().lines().skip(2))
        .satisfiesExactly(
            row ->
                assertThat(row)
                    .startsWith("| two nodes | coverage 1 (= 1); last ")
                    .contains("(<= 77) | reached | `--nodes 2` |"),
            row -> assertThat(row).startsWith("| lost ones | coverage 1 (= 1); ms, p99 "));
  }

  @Test
  void marksFiguresOutsideTheirBounds() throws IOException {
    String file =
        scenarios(
            "too fast | p99 <= 1 | --nodes 30 --transactions 1",
            "another | coverage = 1 | --nodes 2");

    assertThat(run("all", file, "--only", "too fast")).isEqualTo(1);
    assertThat(out.toString()).contains("(<= 1) | **not reached** |").doesNotContain("another");
  }

  @Test
  void writesPageWithTheTextOfTheFileAndWithoutItsComments() throws IOException {
    String file =
        scenarios(
            "# a comment",
            "= coverage | share delivered",
            "> # Results",
            "",
            "two nodes | coverage | --nodes 2");
    Path page = folder.resolve("results.md");

    assertThat(run("all", file, "--page", page.toString())).isZero();
    assertThat(Files.readAllLines(page))
        .containsExactly(
            "# Results",
            "",
            "| scenario | share delivered | options |",
            "|---|--:|---|",
            "| two nodes | 1 | `--nodes 2` |");
  }

  @Test
  void figuresAreRoundedDownAndKeepTheZerosOfTheirWholePart() {
    Aim aim = Aim.parse("rounding | coverage; last; gaps | --nodes 2");

    assertThat(aim.row(List.of(Map.of("coverage", 0.9996, "last", 1000.0, "gaps", 0.0)), 0))
        .contains("coverage 0.999; last 1,000; gaps 0 |");
  }

  @Test
  void runThatEndsWithoutAReportFailsAScenarioWithoutBounds() throws IOException {
    assertThat(run("all", scenarios("no network | last | --nodes 0"))).isEqualTo(1);
    assertThat(out.toString()).contains("**not reached**");
  }

  @Test
  void oneSeedOutsideItsBoundFailsTheScenario() {
    Aim aim = Aim.parse("attack | last <= 2000 | sybils | 2 seeds");
    List<Map<String, Double>> runs = List.of(Map.of("last", 400.0), Map.of("last", 11_000.0));
    ResultsPage page = new ResultsPage();
    page.addResult(aim, runs);

    assertThat(aim.commandLines())
        .containsExactly(List.of("sybils", "--seed=1"), List.of("sybils", "--seed=2"));
    assertThat(aim.isReached(runs)).isFalse();
    assertThat(page.finish()).contains("| attack | 400 to 11,000 (≤ 2,000) **missed** |");
  }

  @Test
  void refusesMalformedNumberOfSeeds() throws IOException {
    assertThat(run("all", scenarios("two | last | --nodes 2 | 0 seeds"))).isEqualTo(2);
    assertThat(err.toString()).contains("seeds: '0 seeds' (expected: such as 10 seeds)");
  }

  @Test
  void everyFigureOfTheProjectHasAHeading() throws IOException {
    String file = Files.readString(Path.of("scenarios.txt"));

    assertThat(projectAims())
        .flatMap(Aim::figures)
        .allSatisfy(figure -> assertThat(file).contains("\n= " + figure.name() + " | "));
  }

  @Test
  void failedRunReachesNoFigure() {
    Aim aim = Aim.parse("nothing | coverage = 1 | --nodes none");

    assertThat(aim.isReached(List.of(Map.of()))).isFalse();
    assertThat(aim.row(List.of(Map.of()), 0)).contains("coverage none (= 1) | **not reached**");
  }

  @Test
  void refusesMalformedLine() throws IOException {
    assertThat(run("all", scenarios("--nodes 2"))).isEqualTo(2);
    assertThat(err.toString())
        .contains("scenario: '--nodes 2' (expected: what it shows | figures | options)");
  }

  /** Only parses the scenarios; {@code sim/results.md} has their results. */
  @Test
  void parsesAllScenariosOfTheProject() throws IOException {
    List<Aim> aims = projectAims();

    assertThat(aims).hasSizeGreaterThan(25);
    for (Aim aim : aims) {
      SimulateCommand.commandLine().parseArgs(aim.options().toArray(String[]::new));
    }
  }

  @Test
  void pageOfResultsHasEveryScenario() throws IOException {
    String page = Files.readString(Path.of("results.md"));

    assertThat(projectAims())
        .allSatisfy(aim -> assertThat(page).contains("| " + aim.title() + " |"));
  }

  private static List<Aim> projectAims() throws IOException {
    return Files.readAllLines(Path.of("scenarios.txt")).stream()
        .filter(line -> !line.startsWith("#") && !ResultsPage.isLayout(line))
        .map(Aim::parse)
        .toList();
  }
}
