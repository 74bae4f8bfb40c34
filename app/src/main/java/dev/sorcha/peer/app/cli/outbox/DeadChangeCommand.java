package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.transactions.TransactionLookup;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Retries or discards dead letters. Changes nothing unless each argument matches exactly one. */
abstract sealed class DeadChangeCommand extends NodeCommand {

  /** Returns dead letters to the outbox. */
  @Command(
      name = "retry",
      description = "Return dead letters to the outbox, as far as it has room.")
  static final class Retry extends DeadChangeCommand {
    Retry() {
      super("retry", "retried");
    }
  }

  private static final String STILL_SPREADS =
      "peers can still fetch a discarded transaction until this node prunes it";

  /** Discards dead letters. */
  @Command(
      name = "discard",
      description = "Discard dead letters: the outbox no longer offers them.",
      footer = {
        "Discarding takes nothing back: " + STILL_SPREADS + ".",
        "The node logs each discarded transaction. Run 'sorcha-peer dead export' first to keep"
            + " them.",
        "Applications of this node have already received them. Submitting the same bytes again is a"
            + " new submission."
      })
  static final class Discard extends DeadChangeCommand {
    Discard() {
      super("discard", "discarded");
    }
  }

  private final String verb;
  private final String done;

  @Option(names = "--all", description = "All dead letters.")
  private boolean all;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "All dead letters whose reason contains this text.")
  private String reason = "";

  @Option(names = "--dry-run", description = "Show the effect without changing anything.")
  private boolean dryRun;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      arity = "0..*",
      paramLabel = "HASH",
      description =
          "Hashes of dead letters or IDs of their messages, or at least their first six digits.")
  private List<String> hashes = new ArrayList<>();

  private DeadChangeCommand(String verb, String done) {

    this.verb = verb;
    this.done = done;
  }

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    boolean matching = all || !reason.isEmpty();
    if (hashes.isEmpty() != matching) {
      throw new UsageException(
          "HASH, --reason, --all: "
              + (matching ? "both a hash and a match" : "none")
              + " (expected: hashes, or --reason, or --all)");
    }
    OutboxClient outbox = new OutboxClient(client());
    List<String> targets = targets(outbox.deadLetters(reason));
    int changed = dryRun ? targets.size() : outbox.change(verb, targets);
    print(changed);
    if (this instanceof Discard && changed > 0 && !output.isJson()) {
      console().say(STILL_SPREADS);
    }
    return changed == targets.size() ? ExitCode.OK : ExitCode.FAILED;
  }

  private List<String> targets(List<Document<OutboxJson.Letter>> letters)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    Set<String> targets = new LinkedHashSet<>();
    if (hashes.isEmpty()) {
      letters.forEach(letter -> targets.add(Cells.text(letter.value().hash())));
    }
    for (String hash : hashes) {
      OutboxJson.Letter letter = DeadLetterLookup.beginningWith(client(), hash, letters).value();
      if (this instanceof Discard) {
        requireNoOtherMessages(letter, TransactionLookup.checked(hash));
      }
      targets.add(Cells.text(letter.hash()));
    }
    return List.copyOf(targets);
  }

  /** Someone who names one message must not lose others with it. */
  private static void requireNoOtherMessages(OutboxJson.Letter letter, String digits)
      throws CommandFailed {
    int others = letter.messages() == null ? 0 : letter.messages().count() - 1;
    if (others > 0 && !letter.hash().startsWith(digits)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "message %s shares its envelope with %s; to discard them all, name the envelope %s"
              .formatted(
                  digits,
                  Formats.count(others, "other message"),
                  Formats.shortId(Cells.text(letter.hash()))));
    }
  }

  private void print(int changed) {
    console()
        .print(
            output.isJson()
                ? CliJson.line(
                    Map.of(
                        "schema", "dead-letters-change/v1",
                        "change", verb,
                        "count", changed,
                        "dryRun", dryRun))
                : (dryRun ? "would be " : "")
                    + done
                    + ": "
                    + Formats.count(changed, "dead letter"));
  }
}
