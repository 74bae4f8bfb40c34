package dev.sorcha.peer.support;

import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names that may break, because an upgrade step since the last release has them as code. */
public record UpgradeNotes(Set<String> names) {

  /** The commit of the last release, whose documented names are promised. */
  public static final String RELEASED_COMMIT = "651c33f";

  public static final String RELEASED_VERSION = "0.5.0";

  /** Ends the message of a test that has found a break. */
  public static final String REMEDY =
      "Undo each break, or give its upgrade step in CHANGELOG.md under \"Upgrading from %s\", with the name in backticks"
          .formatted(RELEASED_VERSION);

  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /** What a name may have around it: the program, the prefix of the routes, and arguments. */
  private static final Pattern DECORATION = Pattern.compile("^sorcha-peer |/api/v1|\\(.*\\)$");

  /** Reads the checkout's changelog. */
  public static UpgradeNotes current() throws IOException {
    return in(Checkout.read("CHANGELOG.md"));
  }

  /** Reads the Upgrading sections of the versions above the last release. */
  public static UpgradeNotes in(String changelog) {
    int released = changelog.indexOf("\n## " + RELEASED_VERSION + "\n");
    if (released < 0) {
      throw new IllegalArgumentException("the changelog has no version " + RELEASED_VERSION);
    }
    String later = changelog.substring(0, released).replaceAll("(?s)```.*?```", "");
    return new UpgradeNotes(
        Stream.of(later.split("\n#{2,3} "))
            .filter(section -> section.startsWith("Upgrading"))
            .flatMap(section -> CODE.matcher(section).results())
            .map(code -> plain(code.group(1)))
            .collect(Collectors.toSet()));
  }

  /** Whether the notes have exactly this name. A longer one that contains it does not count. */
  public boolean mention(String name) {
    return names.contains(plain(name));
  }

  /** Whether the notes have a member's name, alone or after that of its owner. */
  public boolean mention(String owner, String member) {
    return mention(member) || mention(owner + "." + member) || mention(owner + " " + member);
  }

  private static String plain(String name) {
    return DECORATION.matcher(name.replaceAll("\\s+", " ")).replaceAll("");
  }
}
