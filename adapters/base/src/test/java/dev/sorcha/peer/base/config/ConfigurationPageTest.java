package dev.sorcha.peer.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that docs/reference/configuration.md matches the program. */
final class ConfigurationPageTest {

  private static final Path DOCS = Checkout.file("docs");

  static List<Key<?>> keys() {
    return Keys.ALL;
  }

  @ParameterizedTest
  @MethodSource("keys")
  void pageHasEveryKeyWithDefaultAndStanding(Key<?> key) throws IOException {
    String row =
        rows().stream()
            .filter(line -> line.startsWith("| `" + key.path() + "` |"))
            .findFirst()
            .orElseThrow(
                () -> new AssertionError(key.path() + ": not in docs/reference/configuration.md"));

    List<String> cells = List.of(row.split("\\|", -1)).stream().map(String::strip).toList();
    if (!key.fallback().isEmpty()) {
      assertThat(cells.get(3)).isEqualTo("`" + key.fallback() + "`");
    }
  }

  @Test
  void pageHasNoOtherKeys() throws IOException {
    assertThat(rows()).hasSameSizeAs(Keys.ALL);
  }

  @Test
  void pageNamesTheKeysThatAReloadChanges() throws IOException {
    String page = Files.readString(DOCS.resolve("reference/configuration.md"));
    String list = page.split("<!-- live keys -->", -1)[1].split("<!-- end -->", -1)[0];

    assertThat(
            Pattern.compile("`([A-Za-z]+\\.[A-Za-z]+)`")
                .matcher(list)
                .results()
                .map(found -> found.group(1)))
        .containsExactlyInAnyOrderElementsOf(Keys.LIVE.stream().map(Key::path).toList());
  }

  @Test
  void pageNamesWhatCountsOnlyInsideTheWrapper() throws IOException {
    String page = Files.readString(DOCS.resolve("reference/configuration.md"));
    assertThat(page).contains("<!-- only wrapped -->");
    String list = page.split("<!-- only wrapped -->", -1)[1].split("<!-- end -->", -1)[0];

    assertThat(Pattern.compile("`(\\w+)`").matcher(list).results().map(found -> found.group(1)))
        .containsExactlyInAnyOrderElementsOf(Keys.ONLY_WRAPPED);
  }

  /** {@code -Dupdate} copies the descriptions from the page into the schema. */
  @Test
  void schemaHasTheDescriptionsOfThePage() throws IOException {
    Path file =
        Path.of("src/main/resources")
            .resolve(ConfigSchema.class.getPackageName().replace('.', '/'))
            .resolve(ConfigSchema.DESCRIPTIONS);
    String wanted =
        rows().stream()
            .map(row -> row.split(" \\| "))
            .map(cells -> cells[0].replaceAll("[|` ]", "") + "=" + plain(cells[3]) + "\n")
            .collect(Collectors.joining("", "# From docs/reference/configuration.md\n", ""));
    if (System.getProperty("update") != null) {
      Files.writeString(file, wanted);
    }

    assertThat(Files.readString(file))
        .as("write it with -Dtest=ConfigurationPageTest -Dupdate")
        .isEqualTo(wanted);
  }

  /** Removes links and marks of emphasis and code. */
  private static String plain(String markdown) {
    return markdown
        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
        .replaceAll("[`*]", "")
        .replaceAll(" *\\|$", "");
  }

  @Test
  void everyDefaultIsValid() {
    assertThat(Keys.ALL)
        .allMatch(
            key -> key.fallbacks().stream().allMatch(text -> key.type().read(text).isPresent()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"peer.yaml", "appsettings.Production.json"})
  void examplesAreValid(String name) throws ConfigException {
    Configuration configuration =
        Configuration.of(DOCS.resolve("examples").resolve(name), Map.of(), new ConfigOptions());

    assertThat(configuration.settings().name()).isEqualTo("alder");
    assertThat(configuration.notInForce()).isEmpty();
  }

  private static List<String> rows() throws IOException {
    try (var lines = Files.lines(DOCS.resolve("reference/configuration.md"))) {
      return lines.filter(line -> line.startsWith("| `")).toList();
    }
  }
}
