package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.CliNames;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pages, comments and messages cite only documents of this repository. */
@Tag("system")
final class OutsideReferencesTest {

  private static final Pattern TEXT =
      Pattern.compile(
          "[^.]+|.+\\.(java|proto|md|txt|ya?ml|json|xml|sh|tsx?|css|html|properties|toml)");

  /** Between two words, also where a line of a comment ends. */
  private static final String GAP = "[\\s*/#]+";

  /** How documents were cited that only their readers had. */
  private static final Pattern OUTSIDE =
      Pattern.compile(
          // The look-ahead lists the first characters, which spares most positions twelve attempts.
          "(?=[DSsgtobTAa(,])(?:"
              + String.join(
                  "|",
                  "\\bDESIGN" + GAP + "S?\\d+",
                  "\\bS(?:[5-9]|[12]\\d)\\b",
                  "\\bD(?:1[1-9]|2\\d)\\b",
                  "\\(issue" + GAP,
                  "\\bgossip-protocol\\b" + GAP + "[A-Z\\d][\\d.]*",
                  "\\b[Ss]eed" + GAP + "00\\d\\b",
                  "\\b(?:threats|operators)" + GAP + "\\d[\\d.]*",
                  "\\b(?:bounds|threats),?" + GAP + "row" + GAP + "\\d+",
                  "[(,]" + GAP + "row" + GAP + "\\d+",
                  "\\(row" + GAP + "\\d+",
                  "\\b[Tt]hreats-and-durability\\b",
                  "\\b[Aa]ppendix" + GAP + "[A-Z]" + GAP + "of" + GAP + "the" + GAP + "research")
              + ")");

  private static final Pattern DECISION =
      Pattern.compile("\\b(?:design/adr/|ADR" + GAP + ")(\\d{1,4})\\b");

  private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md");

  @Test
  void nothingCitesDocumentsFromOutside() throws IOException {
    List<String> offenders = new ArrayList<>();
    for (Path file : texts()) {
      String text = Files.readString(file);
      for (Matcher found = OUTSIDE.matcher(text); found.find(); ) {
        offenders.add(place(file, text, found));
      }
    }

    assertThat(offenders).isEmpty();
  }

  @Test
  void everyCitedDecisionExists() throws IOException {
    List<String> decisions;
    try (Stream<Path> files = Files.list(Checkout.root().resolve("design/adr"))) {
      decisions = files.map(file -> file.getFileName().toString().substring(0, 4)).toList();
    }
    List<String> missing = new ArrayList<>();
    for (Path file : texts()) {
      String text = Files.readString(file);
      for (Matcher found = DECISION.matcher(text); found.find(); ) {
        if (!decisions.contains("0".repeat(4 - found.group(1).length()) + found.group(1))) {
          missing.add(place(file, text, found));
        }
      }
    }

    assertThat(missing).isEmpty();
  }

  @Test
  void everyCitedPageExists() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path file : texts()) {
      String text = Files.readString(file);
      for (Matcher found = PAGE.matcher(text); found.find(); ) {
        boolean isGenerated = found.group().equals(CliNames.REFERENCE_PAGE);
        if (!isGenerated && !Files.exists(Checkout.file(found.group()))) {
          missing.add(place(file, text, found));
        }
      }
    }

    assertThat(missing).isEmpty();
  }

  private static List<Path> texts() throws IOException {
    return Checkout.files(name -> TEXT.matcher(name).matches()).stream()
        .filter(file -> !file.toString().endsWith("package-lock.json"))
        // Inputs of the fuzz tests, most of them no text.
        .filter(file -> !file.toString().contains("/src/test/resources/corpus/"))
        .toList();
  }

  private static String place(Path file, String text, Matcher found) {
    long line = text.substring(0, found.start()).lines().count();
    return "%s:%d: %s"
        .formatted(
            Checkout.root().relativize(file),
            Math.max(line, 1),
            found.group().replaceAll("[\\s*/#]+", " "));
  }
}
