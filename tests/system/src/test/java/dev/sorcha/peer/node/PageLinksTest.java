package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Relative links of all pages lead to files, and to headings that exist. */
final class PageLinksTest {

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *(```|~~~).*?^ *\\1");
  private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} (.+)$");

  @Test
  void relativeLinksLeadSomewhere() throws IOException {
    List<Path> pages = Checkout.files(name -> name.endsWith(".md"));
    assertThat(pages).hasSizeGreaterThan(10);

    List<String> dead = new ArrayList<>();
    int links = 0;
    for (Path page : pages) {
      String text = CODE.matcher(withoutBlocks(page)).replaceAll("`");
      for (Matcher link = LINK.matcher(text); link.find(); ) {
        if (!link.group(1).matches("[a-z]+:.*")) {
          links++;
          if (!leadsSomewhere(page, link.group(1))) {
            dead.add(Checkout.root().relativize(page) + ": " + link.group(1));
          }
        }
      }
    }

    assertThat(links).isGreaterThan(50);
    assertThat(dead).isEmpty();
  }

  /** The site takes its navigation from the table of contents. */
  @Test
  void tableOfContentsListsEveryPage() throws IOException {
    Path docs = Checkout.file("docs");
    List<String> links =
        Checkout.files(name -> name.endsWith(".md") && !name.equals("README.md")).stream()
            .filter(page -> page.startsWith(docs))
            .map(page -> "](" + docs.relativize(page) + ")\n")
            .toList();

    assertThat(Checkout.read("docs/README.md")).contains(links);
  }

  @Test
  void anchorsAreMadeAsGitHubMakesThem() {
    assertThat(
            anchors("# Is it safe to …?\n## `peers rm`, and [bans](a.md)\n## Limits\n## Limits\n"))
        .containsExactlyInAnyOrder("is-it-safe-to-", "peers-rm-and-bans", "limits", "limits-1");
  }

  private static boolean leadsSomewhere(Path page, String link) throws IOException {
    int hash = link.indexOf('#');
    String file = hash < 0 ? link : link.substring(0, hash);
    Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
    return Files.exists(target)
        && (hash < 0 || anchors(withoutBlocks(target)).contains(link.substring(hash + 1)));
  }

  private static String withoutBlocks(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static Set<String> anchors(String text) {
    Set<String> anchors = new HashSet<>();
    Map<String, Integer> seen = new HashMap<>();
    for (Matcher heading = HEADING.matcher(text); heading.find(); ) {
      String anchor =
          heading
              .group(1)
              .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
              .strip()
              .toLowerCase(Locale.ROOT)
              .replaceAll("[^\\p{L}\\p{N}_ -]", "")
              .replace(' ', '-');
      int count = seen.merge(anchor, 1, Integer::sum);
      anchors.add(count == 1 ? anchor : anchor + "-" + (count - 1));
    }
    return anchors;
  }
}
