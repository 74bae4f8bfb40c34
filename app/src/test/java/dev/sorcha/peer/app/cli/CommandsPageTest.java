package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The command reference is the program's help. {@code -Dupdate} writes it again. */
final class CommandsPageTest {

  private static final String BEGIN = "<!-- made from the program: CommandsPageTest -->\n";

  @Test
  void isTheHelpOfEveryCommand() throws IOException {
    Path page = Checkout.file("docs/reference/commands.md");
    String text = Files.readString(page);
    String wanted =
        text.substring(0, text.indexOf(BEGIN)) + BEGIN + CommandReference.of(CliNames.commands());
    if (System.getProperty("update") != null) {
      Files.writeString(page, wanted);
    }

    assertThat(page).as("run CommandsPageTest with -Dupdate").hasContent(wanted);
  }
}
