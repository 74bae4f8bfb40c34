package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

  /** A cell has commands, which contain a space, and test classes, each followed by its methods. */
  @Test
  void everyNamedTestExists() throws IOException {
    List<Path> tests = Checkout.files(name -> name.matches("\\w+(Test|IT)\\.java"));
    List<String> missing = new ArrayList<>();
    for (List<String> row : rowsUnder("shown by")) {
      String source = "";
      for (String name : code(row.getLast())) {
        if (name.contains(" ")) {
          continue;
        }
        boolean isClass = Character.isUpperCase(name.charAt(0));
        if (isClass) {
          source = sourceOf(name, tests);
        }
        if (isClass ? source.isEmpty() : !hasTest(source, name)) {
          missing.add(row.getFirst() + ": " + name);
        }
      }
    }

    assertThat(missing).isEmpty();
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

  private static String sourceOf(String testClass, List<Path> tests) throws IOException {
    for (Path test : tests) {
      if (test.endsWith(testClass + ".java")) {
        return Files.readString(test);
      }
    }
    return "";
  }

  /** Whether the method has a test annotation, with no other method's body in between. */
  private static boolean hasTest(String source, String method) {
    return Pattern.compile("(?s)@\\w*Test\\b[^;]*?\\bvoid " + Pattern.quote(method) + "\\(")
        .matcher(source)
        .find();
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
