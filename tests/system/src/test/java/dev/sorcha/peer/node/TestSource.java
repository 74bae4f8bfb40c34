package dev.sorcha.peer.node;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The source of the test classes with one simple name, for checking the pages that cite them. */
record TestSource(String text) {
  private static final String LONG_TAG = "@Tag(\"long\")";

  /** Reads the test classes of all modules, by their simple names. */
  static Map<String, TestSource> readAll() throws IOException {
    Map<String, TestSource> sources = new HashMap<>();
    for (Path file : Checkout.files(name -> name.matches("\\w+(Test|IT)\\.java"))) {
      sources.merge(
          file.getFileName().toString().replace(".java", ""),
          new TestSource(Files.readString(file)),
          (first, second) -> new TestSource(first.text + second.text));
    }
    return sources;
  }

  boolean hasTest(String method) {
    return annotationsOf(method).isPresent();
  }

  /** Whether CI runs the class, which it does unless the whole class is in the long tier. */
  boolean isInCi() {
    return text.lines().noneMatch(LONG_TAG::equals);
  }

  boolean isInCi(String method) {
    return isInCi() && annotationsOf(method).filter(it -> !it.contains(LONG_TAG)).isPresent();
  }

  /** Finds a test annotation before the method, with no other method's body in between. */
  private Optional<String> annotationsOf(String method) {
    return Pattern.compile("(?s)@\\w*Test\\b[^;]*?\\bvoid " + Pattern.quote(method) + "\\(")
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .findFirst();
  }
}
