package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.telemetry.metrics.MetricReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** {@code design/threats.md} names tests that exist, and has every threat that comments cite. */
final class ThreatsPageTest {

  private static final Pattern TEST = Pattern.compile("`(\\w+(?:Test|IT))`");
  private static final Pattern KEY = Pattern.compile("(?m)^\\| ([A-Z]\\d+) \\|");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern CITED = Pattern.compile("\\b[Tt]hreats?[\\s*]+([A-Z]\\d+)\\b");

  @Test
  void everyNamedTestExistsAndEachRowHasOneInCi() throws IOException {
    Map<String, TestSource> sources = TestSource.readAll();
    String page = Checkout.read("design/threats.md");

    assertThat(found(TEST, page)).isNotEmpty().isSubsetOf(sources.keySet());
    sources.values().removeIf(source -> !source.isInCi());
    assertThat(page.lines().filter(line -> line.startsWith("|")))
        .filteredOn(row -> !found(TEST, row).isEmpty())
        .filteredOn(row -> found(TEST, row).stream().noneMatch(sources::containsKey))
        .as("defences and limits whose tests are all in the long tier")
        .isEmpty();
  }

  @Test
  void everyCitedThreatIsOnThePage() throws IOException {
    Set<String> cited = new TreeSet<>();
    for (Path file : Checkout.files(name -> name.endsWith(".java"))) {
      cited.addAll(found(CITED, Files.readString(file)));
    }

    assertThat(cited).isNotEmpty().isSubsetOf(found(KEY, Checkout.read("design/threats.md")));
  }

  @Test
  void everyBoundHasAGaugeAndATest() throws IOException {
    List<MetricReference.Row> metrics = MetricReference.rows();
    Set<String> known = new TreeSet<>();
    for (MetricReference.Row row : metrics) {
      known.add(row.name());
      if (row.name().equals("resource_used")) {
        row.labels()
            .getOrDefault("resource", Set.of())
            .forEach(resource -> known.add("{" + resource + "}"));
      }
    }
    String page = Checkout.read("design/threats.md");
    List<String[]> bounds =
        page.substring(page.indexOf("## Resource limits"), page.indexOf("## Worst-case memory"))
            .lines()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| resource |"))
            .map(line -> line.split(" ?\\| ?", -1))
            .toList();

    assertThat(bounds).hasSizeGreaterThan(30);
    for (String[] cells : bounds) {
      assertThat(cells).as(cells[1]).hasSize(7);
      assertThat(found(CODE, cells[4])).as(cells[1]).isNotEmpty().isSubsetOf(known);
      assertThat(found(TEST, cells[5])).as(cells[1]).isNotEmpty();
    }
    assertThat(found(CODE, page))
        .containsAll(known.stream().filter(it -> it.startsWith("{")).toList());
  }

  private static Set<String> found(Pattern pattern, String text) {
    Set<String> found = new TreeSet<>();
    for (Matcher matcher = pattern.matcher(text); matcher.find(); ) {
      found.add(matcher.group(1));
    }
    return found;
  }
}
