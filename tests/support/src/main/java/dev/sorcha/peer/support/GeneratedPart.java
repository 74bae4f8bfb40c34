package dev.sorcha.peer.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The part of a page that a test makes from the program, between two HTML comments. */
public final class GeneratedPart {

  private static final String END = "<!-- end -->";

  private GeneratedPart() {}

  /** Asserts that the part of this test has these lines. With {@code -Dupdate}, writes them. */
  public static void check(Path page, Class<?> test, String lines) throws IOException {
    String begin = "<!-- made from the program: " + test.getSimpleName() + " -->\n";
    String text = Files.readString(page);
    assertThat(text).containsSubsequence(begin, END);
    int from = text.indexOf(begin) + begin.length();
    int to = text.indexOf(END, from);
    String wanted = "\n" + lines + "\n";
    if (System.getProperty("update") != null) {
      Files.writeString(page, text.substring(0, from) + wanted + text.substring(to));
    } else {
      assertThat(text.substring(from, to))
          .as("run %s with -Dupdate", test.getSimpleName())
          .isEqualTo(wanted);
    }
  }
}
