package dev.sorcha.peer.app.cli;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.GeneratedPart;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of findings in docs/runbook.md is that of the program. {@code -Dupdate} writes it. */
final class FindingsPageTest {

  private static final String PAGE = "docs/runbook.md";

  private static final Pattern CODE =
      Pattern.compile(
          "'sorcha-peer ([^']+)'|chmod \\S+ \\S+|--[a-z-]+|\\b[A-Z][a-z]+(?:\\.?[A-Z]\\w*)+");

  /** Each finding that can fire an alert has its remedy, and the others share the last row. */
  @Test
  void tableHasEveryFinding() throws IOException {
    Set<FindingCode> alerting =
        Stream.of(FindingCode.values())
            .filter(code -> code.severity() != Severity.INFO)
            .flatMap(FindingsPageTest::withCauses)
            .collect(toSet());
    List<FindingCode> codes =
        Stream.of(FindingCode.values()).sorted(Comparator.comparing(FindingCode::word)).toList();
    String procedures = Checkout.read(PAGE).split("<!-- end -->", 2)[1];
    String rows =
        codes.stream()
            .filter(alerting::contains)
            .map(code -> row(quoted(code), code.severity(), remedy(code) + links(code, procedures)))
            .collect(joining());
    String notes =
        codes.stream()
            .filter(code -> !alerting.contains(code))
            .map(FindingsPageTest::quoted)
            .collect(joining(", "));

    GeneratedPart.check(
        Checkout.file(PAGE),
        FindingsPageTest.class,
        "| finding | severity | what to do |\n|---|---|---|\n"
            + rows
            + row(notes, Severity.INFO, "These are only notes, which `explain` describes."));
  }

  /** A cause takes the severity of its consequence. */
  private static Stream<FindingCode> withCauses(FindingCode code) {
    return Stream.concat(
        Stream.of(code), code.consequenceOf().stream().flatMap(FindingsPageTest::withCauses));
  }

  private static String row(String codes, Severity severity, String advice) {
    return "| " + codes + " | " + severity.word() + " | " + advice + " |\n";
  }

  private static String quoted(FindingCode code) {
    return "`" + code.word() + "`";
  }

  /** Returns the title and the remedy as sentences, with commands, options and keys as code. */
  private static String remedy(FindingCode code) {
    String text =
        CODE.matcher(code.remedy())
            .replaceAll(it -> "`" + (it.group(1) == null ? it.group() : it.group(1)) + "`");
    return code.title() + ". " + Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
  }

  /** Links to the sections that mention the finding. */
  private static String links(FindingCode code, String procedures) {
    String links =
        Stream.of(procedures.split("\n#+ "))
            .filter(section -> section.contains(quoted(code)))
            .map(section -> section.substring(0, section.indexOf('\n')))
            .map(title ->
                "[" + title + "](#" + title.toLowerCase(Locale.ROOT).replace(' ', '-') + ")")
            .collect(joining(" and "));
    return links.isEmpty() ? "" : " See " + links + ".";
  }
}
