package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.support.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The table of findings in docs/reference/events.md is that of the program. */
final class FindingsPageTest {

  @ParameterizedTest
  @EnumSource
  void listsEachFindingUnderItsSeverity(FindingCode code) throws Exception {
    assertThat(Files.readAllLines(page()))
        .filteredOn(line -> line.startsWith("| " + code.severity().word() + " | "))
        .singleElement()
        .asString()
        .contains("`" + code.word() + "`");
  }

  @Test
  void listsNoOtherFinding() throws Exception {
    List<String> listed =
        Files.readAllLines(page()).stream()
            .filter(line -> line.matches("\\| (critical|warning|info) \\|.*"))
            .flatMap(line -> Pages.code(line).stream())
            .toList();

    assertThat(listed)
        .isNotEmpty()
        .isSubsetOf(Stream.of(FindingCode.values()).map(FindingCode::word).toList());
  }

  private static Path page() {
    return Checkout.file("docs/reference/events.md");
  }
}
