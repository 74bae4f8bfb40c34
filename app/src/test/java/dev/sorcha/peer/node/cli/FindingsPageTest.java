package dev.sorcha.peer.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.support.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private static Path page() {
    return Checkout.file("docs/reference/events.md");
  }
}
