package dev.sorcha.peer.api.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.MemberProblemCode;
import dev.sorcha.peer.support.Checkout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** Tests that the committed build output matches its sources. */
final class DashboardFilesTest {

  private static final Path WEB = Checkout.file("web");
  private static final Path BUILT = Path.of("src", "main", "resources", "dashboard");

  /** Most compressed bytes at the first visit. */
  private static final int MAX_BYTES = 200_000;

  /** Addresses of other hosts, except XML namespaces, which browsers never fetch. */
  private static final Pattern REMOTE = Pattern.compile("(https?:)?//(?!www\\.w3\\.org/)[a-z0-9]");

  @Test
  void theBuiltFilesAreCurrent() throws Exception {
    var noted = new TreeMap<String, String>();
    for (String line : Files.readAllLines(BUILT.resolve("built-from.txt"))) {
      noted.put(line.substring(66), line.substring(0, 64));
    }

    var found = new TreeMap<String, String>();
    for (String source : sources()) {
      digest(WEB.resolve(source), "web", WEB, found);
    }
    digest(BUILT, "dashboard", BUILT, found);
    found.remove("dashboard/built-from.txt");

    assertThat(found)
        .as("if this differs, run: cd web && npm ci && npm run build")
        .isEqualTo(noted);
  }

  /** Returns all files of web/ except the dependencies. */
  private static List<String> sources() throws IOException {
    try (Stream<Path> paths = Files.list(WEB)) {
      return paths
          .map(path -> path.getFileName().toString())
          .filter(name -> !name.equals("node_modules"))
          .sorted()
          .toList();
    }
  }

  private static void digest(Path path, String shown, Path root, Map<String, String> into)
      throws IOException, NoSuchAlgorithmException {
    try (Stream<Path> paths = Files.walk(path)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
        String name = root.relativize(file).toString().replace('\\', '/');
        into.put(shown + "/" + name, HexFormat.of().formatHex(digest));
      }
    }
  }

  @Test
  void remediesNameOnlyCodesThatTheNodeReports() throws IOException {
    String source = Files.readString(WEB.resolve("src/pages/remedy.tsx"));
    List<String> known =
        Stream.concat(
                Stream.of(FindingCode.values()).map(FindingCode::word),
                Stream.of(MemberProblemCode.values()).map(MemberProblemCode::word))
            .toList();

    assertThat(
            Pattern.compile("'([a-z-]+\\.[a-z-]+)'")
                .matcher(source)
                .results()
                .map(code -> code.group(1)))
        .isNotEmpty()
        .isSubsetOf(known);
  }

  @Test
  void everyFileHasATypeAndEveryTypeAFile() throws IOException {
    try (Stream<Path> files = Files.list(BUILT)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(name -> !name.equals("built-from.txt"))
          .containsExactlyInAnyOrderElementsOf(DashboardFiles.TYPES.keySet());
    }
  }

  @Test
  void filesAreSmall() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    for (String name : DashboardFiles.TYPES.keySet()) {
      try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
        Files.copy(BUILT.resolve(name), gzip);
      }
    }

    assertThat(compressed.size()).isBetween(10_000, MAX_BYTES);
  }

  @Test
  void filesNameNoOtherHost() throws IOException {
    for (String name : DashboardFiles.TYPES.keySet()) {
      String text = Files.readString(BUILT.resolve(name), StandardCharsets.UTF_8);

      assertThat(REMOTE.matcher(text).results().map(found -> around(text, found.start())))
          .as(name)
          .isEmpty();
    }
  }

  private static String around(String text, int at) {
    return text.substring(Math.max(0, at - 40), Math.min(text.length(), at + 40));
  }

  @Test
  void gzipNeedsTheClientsConsent() {
    assertThat(DashboardFiles.takesGzip("br, gzip;q=0.5")).isTrue();
    assertThat(DashboardFiles.takesGzip("gzip;q=0")).isFalse();
    assertThat(DashboardFiles.takesGzip("gzip; q=0.000, br")).isFalse();
    assertThat(DashboardFiles.takesGzip(null)).isFalse();
  }

  @Test
  void findsATagInAList() {
    assertThat(DashboardFiles.names("\"b\", W/\"a\"", "\"a\"")).isTrue();
    assertThat(DashboardFiles.names("*", "\"a\"")).isTrue();
    assertThat(DashboardFiles.names("\"a-gzip\"", "\"a\"")).isFalse();
  }
}
