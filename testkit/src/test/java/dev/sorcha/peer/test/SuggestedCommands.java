package dev.sorcha.peer.test;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The commands in the sources of findings and of the dashboard, without the program's name.
 *
 * @param whole those that are written out, perhaps with placeholders such as {@code NAME}
 * @param composed the words with which the others begin, followed by their options
 */
record SuggestedCommands(Set<String> whole, Set<String> composed) {

  private static final Pattern IN_JAVA = Pattern.compile("'sorcha-peer ([^'\"]+)(['\"])");
  private static final Pattern IN_PAGE =
      Pattern.compile("(?<=['\"`>])sorcha-peer ([a-z][^'\"`<$]*)('?\\$.*|', .*)?");
  private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");

  static SuggestedCommands read() throws IOException {
    SuggestedCommands found = new SuggestedCommands(new TreeSet<>(), new TreeSet<>());
    String rules = sources("core/src/main/java/dev/sorcha/peer/core/health");
    for (MatchResult it :
        IN_JAVA.matcher(rules.replaceAll("\"\\s*\\+\\s*\"", "")).results().toList()) {
      String command = it.group(1).replaceFirst(" %s.*", "").strip();
      boolean isWhole = it.group(2).equals("'") && command.equals(it.group(1));
      (isWhole ? found.whole : found.composed).add(command);
    }
    for (MatchResult it : IN_PAGE.matcher(sources("web/src")).results().toList()) {
      if (it.group(2) == null) {
        found.whole.add(it.group(1).strip());
      } else {
        String words = it.group(1).replaceFirst(" --.*", "").strip();
        found.composed.add(String.join(" ", words, String.join(" ", options(it.group()))).strip());
      }
    }
    return found;
  }

  static SortedSet<String> options(String command) {
    return new TreeSet<>(OPTION.matcher(command).results().map(MatchResult::group).toList());
  }

  private static String sources(String folder) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(Checkout.root().resolve(folder))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (file.toString().matches(".*\\.(java|tsx?)")) {
          all.append(Files.readString(file));
        }
      }
    }
    return all.toString();
  }
}
