package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.transactions.EnvelopeMessages;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows one dead letter. */
@Command(name = "show", description = "Show one dead letter.")
final class DeadShowCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      paramLabel = "HASH",
      description =
          "Hash of the dead letter or ID of its message, or at least its first six digits.")
  private String hash = "";

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    List<Document<OutboxJson.Letter>> letters = new OutboxClient(client).deadLetters("");
    Document<OutboxJson.Letter> letter = DeadLetterLookup.beginningWith(client, hash, letters);
    if (output.isJson()) {
      console()
          .print(CliJson.line(Map.of("schema", "dead-letter/v1", "deadLetter", letter.json())));
    } else {
      Formats.table(rows(letter.value(), client.now())).forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private static List<List<String>> rows(OutboxJson.Letter letter, Instant now) {
    return List.of(
        List.of("hash", Cells.text(letter.hash())),
        List.of("reason", Cells.orDash(letter.reason())),
        List.of("attempts", String.valueOf(letter.attempts())),
        List.of("first", at(letter.firstAttempt(), now)),
        List.of("last", at(letter.lastAttempt(), now)),
        List.of("accepted", at(letter.acceptedAt(), now)),
        List.of("retried", String.valueOf(letter.retried())),
        List.of("sequence", String.valueOf(letter.sequence())),
        List.of("size", letter.size() + " bytes"),
        List.of("messages", EnvelopeMessages.describe(letter.messages())));
  }

  private static String at(long millis, Instant now) {
    return Cells.time(millis).map(time -> time + ", " + Formats.relative(time, now)).orElse("-");
  }
}
