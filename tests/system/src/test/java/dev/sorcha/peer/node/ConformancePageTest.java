package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/start/conformance.md} has a row for each item of the specification, and names only
 * tests and settings that exist. {@code TutorialPageIT} runs its commands.
 */
final class ConformancePageTest {

  private static final String PAGE = "docs/start/conformance.md";
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** The cells of a row are its ID, behaviour, setting, deviation and evidence. */
  private static final int SETTING = 2;

  private static Map<String, TestSource> sources = Map.of();

  @BeforeAll
  static void readTests() throws IOException {
    sources = TestSource.readAll();
  }

  @Test
  void everyStoryRequirementAndCriterionHasOneCompleteRow() throws IOException {
    List<String> ids =
        Stream.of(numbered("US%d", 6), numbered("FR-%03d", 14), numbered("SC-%03d", 8))
            .flatMap(List::stream)
            .toList();
    List<List<String>> rows = rowsUnder("row");

    assertThat(rows).extracting(List::getFirst).containsExactlyInAnyOrderElementsOf(ids);
    for (List<String> row : rows) {
      assertThat(row).hasSize(5).noneMatch(String::isEmpty);
      assertThat(code(row.getLast())).as("evidence for %s", row.getFirst()).isNotEmpty();
    }
  }

  @Test
  void everyNamedTestExists() throws IOException {
    for (List<String> row : rowsUnder("shown by")) {
      assertThat(citedIn(row)).as(row.getFirst()).allMatch(Cited::exists);
    }
  }

  /** Coverage is a figure about all the tests, which only {@code ./verify --coverage} measures. */
  @Test
  void everyRowButThatOfCoverageHasATestInCi() throws IOException {
    assertThat(rowsUnder("shown by"))
        .filteredOn(row -> citedIn(row).stream().noneMatch(Cited::isInCi))
        .extracting(List::getFirst)
        .containsExactly("SC-008");
  }

  /** A test method, or a whole class if the method is empty. */
  private record Cited(String type, String method) {
    boolean exists() {
      TestSource source = sources.get(type);
      return source != null && (method.isEmpty() || source.hasTest(method));
    }

    boolean isInCi() {
      TestSource source = sources.get(type);
      return source != null && (method.isEmpty() ? source.isInCi() : source.isInCi(method));
    }
  }

  /** A cell has commands, which contain a space, and test classes, each followed by its methods. */
  private static List<Cited> citedIn(List<String> row) {
    List<Cited> cited = new ArrayList<>();
    for (String name : code(row.getLast())) {
      if (Character.isUpperCase(name.charAt(0))) {
        cited.add(new Cited(name, ""));
      } else if (!name.contains(" ")) {
        String type = cited.getLast().type();
        cited.remove(new Cited(type, ""));
        cited.add(new Cited(type, name));
      }
    }
    return cited;
  }

  @Test
  void everyNamedSettingIsInTheReference() throws IOException {
    String reference = Checkout.read("docs/reference/configuration.md");

    for (List<String> row : rowsUnder("row")) {
      for (String key : code(row.get(SETTING))) {
        assertThat(
                Pattern.compile("(?m)^\\| `(\\w+\\.)?" + key + "` \\|").matcher(reference).find())
            .as("%s: %s", row.getFirst(), key)
            .isTrue();
      }
    }
  }

  /** The rows of all tables that have a column with this heading. */
  private static List<List<String>> rowsUnder(String heading) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    for (String block : Checkout.read(PAGE).split("\n\n", -1)) {
      if (block.startsWith("|")
          && cells(block.lines().findFirst().orElseThrow()).contains(heading)) {
        block.lines().skip(2).map(ConformancePageTest::cells).forEach(rows::add);
      }
    }
    assertThat(rows).as("tables with the column '%s'", heading).isNotEmpty();
    return rows;
  }

  private static List<String> cells(String line) {
    return Stream.of(line.substring(1, line.length() - 1).split("\\|", -1))
        .map(String::strip)
        .toList();
  }

  private static List<String> code(String cell) {
    return CODE.matcher(cell).results().map(found -> found.group(1)).toList();
  }

  private static List<String> numbered(String format, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(format::formatted).toList();
  }
}
