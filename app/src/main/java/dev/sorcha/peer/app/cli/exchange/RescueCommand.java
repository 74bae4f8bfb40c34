package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.api.model.ImportJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Progress;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.CoreLoader;
import dev.sorcha.peer.store.engine.UnusedDatabase;
import dev.sorcha.peer.store.location.DatabaseLocation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Gives a running node what an unused database holds. */
@Command(
    name = "rescue",
    description = "Give a running node the transactions and the outbox of an unused database.",
    footer = {
      "This imports the transactions, and submits the outbox and the dead letters again. If the"
          + " node has taken all of them, the database is moved into a new folder beside it, which"
          + " ends the finding storage.unused. Otherwise, remove the cause and run the command"
          + " again.",
      "",
      "A leaf or a read-only node cannot submit, so add the --api and --token-file of a hub."
    })
public final class RescueCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "The database that the finding storage.unused names.")
  private Path file = Path.of("");

  private long stored;
  private long known;
  private long submitted;
  private long tooLarge;
  private long invalid;
  private boolean isDamaged;

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    NodeJson.Status status = client.status().value();
    // A mistyped path would begin an empty database, and any other may be a node's only one.
    if (!DatabaseLocation.of(node().folder()).isUnused(file)) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          "%s is no unused database of the node in %s, or is rescued already; 'sorcha-peer health' names any"
              .formatted(file, node().folder()));
    }
    try {
      try (UnusedDatabase database = UnusedDatabase.open(file)) {
        importAll(database, client, headOf(status));
        submitPending(database, client);
        isDamaged |= database.isDamaged();
      }
      if (UnusedDatabase.wasSalvaged(file)) {
        console()
            .say(
                "its tables were damaged, so all of its own transactions were submitted again,"
                    + " including any discarded dead letters");
      }
      Optional<String> problem = problem();
      report(problem.isEmpty() ? UnusedDatabase.setAside(file).toString() : "");
      if (problem.isPresent()) {
        throw new CommandFailed(
            ExitCode.FAILED,
            "%s is only partly rescued, and stays in place; %s".formatted(file, problem.get()));
      }
      return ExitCode.OK;
    } catch (StoreException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    } catch (IOException failed) {
      throw new CommandFailed(
          ExitCode.FAILED, file + ": " + failed + "; check the disk and the permissions");
    }
  }

  private static FileHead headOf(NodeJson.Status status) {
    long mark = new SecureRandom().nextLong();
    PeerId node = new PeerId(status.id());
    return new FileHead(FileHead.Kind.TRANSACTIONS, mark, node, status.networkName(), 0, 0, 0, 0);
  }

  private void importAll(UnusedDatabase database, NodeClient client, FileHead head)
      throws IOException, StoreException, NodeUnreachable, ApiProblem {
    Progress progress = new Progress(console());
    for (List<Delivery> rows = database.storedAfter(0); !rows.isEmpty(); ) {
      ByteArrayOutputStream part = new ByteArrayOutputStream();
      TransactionWriter writer = TransactionWriter.begin(part, head);
      long through = 0;
      for (Delivery row : rows) {
        if (ImportParts.isFull(writer.count(), part.size(), row.sizeBytes())) {
          break;
        }
        Optional<Transaction> found = database.find(row.id());
        if (found.isPresent()) {
          writer.add(row.sequence(), row.receivedAt().toEpochMilli(), found.get());
        }
        isDamaged |= found.isEmpty();
        through = row.sequence();
      }
      ImportJson.Imported response = ImportParts.store(client, part.toByteArray(), true);
      stored += response.stored();
      known += response.known();
      tooLarge += response.tooLarge();
      invalid += response.invalid();
      progress.say(() -> file + ": " + Formats.count(stored, "transaction") + " imported");
      rows = database.storedAfter(through);
    }
  }

  /** An import is not enough, because only the outbox keeps a transaction until peers have it. */
  private void submitPending(UnusedDatabase database, NodeClient client)
      throws StoreException, NodeUnreachable, ApiProblem {
    for (List<CoreLoader.Pending> page = database.pendingAfter(0);
        !page.isEmpty();
        page = database.pendingAfter(page.getLast().position())) {
      for (CoreLoader.Pending pending : page) {
        Optional<Transaction> found = database.find(pending.id());
        if (found.isPresent()) {
          submit(client, found.get());
        }
        isDamaged |= found.isEmpty();
      }
    }
  }

  private void submit(NodeClient client, Transaction transaction)
      throws NodeUnreachable, ApiProblem {
    try {
      var _ = client.submit(transaction.bytes());
      submitted++;
    } catch (ApiProblem refused) {
      if (tooLarge + invalid > 0 && !refused.attempt().isTemporary()) {
        // The import has counted it, and the others must not wait for it.
        return;
      }
      console()
          .say(
              "the node has refused a submission, so keep the database, remove the cause, and run"
                  + " this again. At a leaf or a read-only node, add the --api and --token-file of"
                  + " a hub");
      throw refused;
    }
  }

  private Optional<String> problem() {
    if (tooLarge > 0) {
      return Optional.of(
          "the node's size limit has excluded %s: raise TransactionDistribution.MaxTransactionSize"
              .formatted(Formats.count(tooLarge, "transaction")));
    }
    if (invalid > 0) {
      return Optional.of(
          "the validator has rejected %s: 'sorcha-peer invalid' shows why"
              .formatted(Formats.count(invalid, "transaction")));
    }
    return isDamaged
        ? Optional.of(
            "some transactions are damaged, and only another node or a backup can have them. Move"
                + " its files elsewhere to end the finding")
        : Optional.empty();
  }

  /** Prints the counts. The folder is empty if the database stays in place. */
  private void report(String folder) {
    String text =
        "rescued  %s  %s, %d of them new, %d submitted again"
            .formatted(file, Formats.count(stored, "transaction"), stored - known, submitted);
    Map<String, Object> json =
        Map.of(
            "schema",
            "rescue/v1",
            "file",
            file.toString(),
            "stored",
            stored,
            "known",
            known,
            "submitted",
            submitted,
            "movedTo",
            folder);
    console().print(output.choose(text, json));
    if (!folder.isEmpty()) {
      console().say("the database is now in " + folder + ", which you can delete");
    }
  }
}
