package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class GuessedCommandsTest {

  private final Set<String> commands = CliNames.commands().keySet();

  @Test
  void everySuggestedCommandExists() {
    assertThat(GuessedCommands.GUESSES).map(GuessedCommands.Guess::command).isSubsetOf(commands);
  }

  @Test
  void noRealCommandIsTakenForAGuess() {
    assertThat(commands).noneMatch(name -> GuessedCommands.meantBy(name.split(" ")).isPresent());
  }
}
