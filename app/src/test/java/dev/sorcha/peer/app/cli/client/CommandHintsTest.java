package dev.sorcha.peer.app.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandHintsTest {

  private static final CommandHints SECOND =
      new CommandHints("--data-dir ./two", "--data-dir ./two --api http://127.0.0.1:5002");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          see 'sorcha-peer peers rm ID' | see 'sorcha-peer peers rm ID --data-dir ./two --api http://127.0.0.1:5002'
          'sorcha-peer dead export > f' | 'sorcha-peer dead export --data-dir ./two --api http://127.0.0.1:5002 > f'
          'sorcha-peer run' starts one | 'sorcha-peer run --data-dir ./two' starts one
          'sorcha-peer explain CODE' | 'sorcha-peer explain CODE'
          'sorcha-peer status --data-dir x' | 'sorcha-peer status --data-dir x'
          /run/sorcha-peer belongs to sorcha-peer: 'sudo -u sorcha-peer sorcha-peer run' | /run/sorcha-peer belongs to sorcha-peer: 'sudo -u sorcha-peer sorcha-peer run --data-dir ./two'
          sorcha-peer cannot start: 'sudo sorcha-peer run' | sorcha-peer cannot start: 'sudo sorcha-peer run --data-dir ./two'
          is sorcha-peer there? | is sorcha-peer there?
          run 'sorcha-peer network remove depot' on the authority | run 'sorcha-peer network remove depot' on the authority
          run 'sorcha-peer network renew-root' there | run 'sorcha-peer network renew-root' there
          run 'sorcha-peer netcheck' on that peer | run 'sorcha-peer netcheck' on that peer
          run 'sorcha-peer values replace T F' at the owner | run 'sorcha-peer values replace T F' at the owner
          run 'sorcha-peer network take-over' on one member | run 'sorcha-peer network take-over' on one member
          on the other node: 'sorcha-peer sketch FILE' | on the other node: 'sorcha-peer sketch FILE'
          """)
  void recommendedCommandNamesTheNode(String text, String expected) {
    assertThat(SECOND.in(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      textBlock =
          """
          /srv/one | /srv/one
          my node | "my node"
          a$b"c | "a\\$b\\"c"
          """)
  void argumentIsQuotedWhereAShellNeedsIt(String argument, String word) {
    assertThat(CommandHints.word(argument)).isEqualTo(word);
  }
}
