package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The project's pages, for tests that compare them with the program. */
final class Pages {

  private static final Pattern CODE = Pattern.compile("`([^`\n]+)`");

  /** Folders of the project that hold pages. */
  private static final List<String> FOLDERS =
      List.of(
          "",
          "docs",
          "docs/start",
          "docs/concepts",
          "docs/develop",
          "docs/operate",
          "docs/reference",
          "design",
          "design/adr",
          "examples/retail",
          "examples/vessel",
          "sim");

  private Pages() {}

  /** Every page, by its name in the project. */
  static List<String> all() throws IOException {
    List<String> pages = new ArrayList<>();
    for (String folder : FOLDERS) {
      try (Stream<Path> files = Files.list(Checkout.file(folder))) {
        files
            .map(file -> (folder.isEmpty() ? "" : folder + "/") + file.getFileName())
            .filter(name -> name.endsWith(".md"))
            .sorted()
            .forEach(pages::add);
      }
    }
    pages.add(CliNames.REFERENCE_PAGE);
    return pages;
  }

  /** The text of any page that {@link #all} lists. */
  static String read(String page) throws IOException {
    return page.equals(CliNames.REFERENCE_PAGE) ? CliNames.referencePage() : Checkout.read(page);
  }

  /** The text below a heading, up to the next one of any rank. */
  static String section(String page, String heading) throws IOException {
    String text = Checkout.read(page);
    int start = text.indexOf("# " + heading + "\n");
    if (start < 0) {
      throw new IllegalArgumentException(page + " has no heading '" + heading + "'");
    }
    int end = text.indexOf("\n#", start);
    return text.substring(start, end < 0 ? text.length() : end);
  }

  /** The first cells of the rows of a section's tables, without their heads. */
  static List<String> firstCells(String page, String heading) throws IOException {
    return section(page, heading)
        .lines()
        .filter(line -> line.startsWith("| "))
        .map(line -> line.substring(2, line.indexOf(" |", 2)))
        .toList();
  }

  /** A page without its code blocks. */
  static String withoutBlocks(String page) {
    return page.replaceAll("(?ms)^ *```.*?^ *```", "");
  }

  /** Text between backquotes. */
  static List<String> code(String text) {
    return CODE.matcher(text).results().map((MatchResult it) -> it.group(1)).toList();
  }
}
