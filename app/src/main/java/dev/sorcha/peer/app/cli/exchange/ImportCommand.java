package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.api.model.ImportJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.Progress;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.StatementRecords;
import dev.sorcha.peer.base.exchange.TransactionReader;
import dev.sorcha.peer.base.exchange.TransactionReader.Part;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.base.exchange.WrongFileException;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads transactions from a file of another node into a running one. */
@Command(
    name = "import",
    description = "Read transactions from a file that 'export' or 'bundle' wrote.",
    footer = {
      "Applications get the transactions like those of peers. Connected nodes begin to fetch them"
          + " within a minute.",
      "",
      "Each transaction is compared with its hash. Damaged and invalid ones are reported and left"
          + " out, and exit status 1 says that some are missing. Run the same command again to"
          + " continue an interrupted import."
    })
public final class ImportCommand extends NodeCommand {

  /** This many damaged parts are described. Further ones are only counted. */
  private static final int MAX_DESCRIBED = 10;

  @Option(
      names = "--offer-old",
      description =
          "Offer transactions older than 7 days to connected nodes, too. Use it where none of them"
              + " has had these transactions.")
  private boolean offersOld;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(paramLabel = "FILE", description = "File to read, - for standard input.")
  private String file = "";

  /**
   * Whether to ask the node what it lacks, because an interrupted import has stored the beginning.
   */
  private boolean skipsStored = true;

  private final List<String> statements = new ArrayList<>();
  private boolean hasSentStatements;

  private long old;

  /** The node's last sequence before the import; -1 if it is unknown. */
  private long before = -1;

  private boolean isPruning;

  private long read;
  private long stored;
  private long known;
  private long tooLarge;
  private long invalid;
  private long damaged;

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Optional<Part.End> end;
    NodeClient client = client();
    try (InputStream in = InputFiles.open(console(), file)) {
      TransactionReader source = TransactionReader.open(in, statements::addAll);
      // A pipe can be read only once, so its statements follow its transactions.
      if (!source.head().network().isEmpty()
          && !file.equals("-")
          && Files.isRegularFile(Path.of(file))) {
        sendStatements(client, source.head(), StatementRecords.readFrom(Path.of(file)));
      }
      end = read(client, source);
    } catch (WrongFileException wrong) {
      throw new CommandFailed(ExitCode.USAGE, file + ": " + wrong.getMessage());
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(file, unreadable);
    }
    long missing = end.map(all -> Math.max(all.count() - read, 0)).orElse(damaged);
    summary(missing, end.isPresent());
    return missing == 0 && tooLarge == 0 && invalid == 0 && end.isPresent()
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private Optional<Part.End> read(NodeClient client, TransactionReader source)
      throws IOException, NodeUnreachable, ApiProblem {
    Progress progress = new Progress(console());
    List<Part.Entry> batch = new ArrayList<>();
    long bytes = 0;
    Optional<Part.End> end = Optional.empty();
    for (Optional<Part> part = source.next(); part.isPresent(); part = source.next()) {
      switch (part.get()) {
        case Part.Entry entry -> {
          int size = entry.transaction().size();
          if (ImportParts.isFull(batch.size(), bytes, size)) {
            send(client, source.head(), batch, progress);
            batch.clear();
            bytes = 0;
          }
          batch.add(entry);
          bytes += size;
          read++;
        }
        case Part.Damage damage -> onDamage(damage);
        case Part.End last -> end = Optional.of(last);
        case Part.Cut _ -> {}
      }
    }
    send(client, source.head(), batch, progress);
    sendStatements(client, source.head(), statements);
    if (source.hasDamagedStatements()) {
      console()
          .say(
              file
                  + ": the member list is damaged, so messages of new members may not be delivered:"
                  + " copy or export the file again, and import it");
    }
    if (end.filter(all -> all.count() <= read).isPresent() && tooLarge == 0) {
      sendEnd(client, source.head(), end.get());
    }
    return end;
  }

  /** The other parts have no end record, because the node may give up missing messages at one. */
  private void sendEnd(NodeClient client, FileHead head, Part.End end)
      throws IOException, NodeUnreachable, ApiProblem {
    ByteArrayOutputStream part = new ByteArrayOutputStream();
    TransactionWriter.begin(part, head).end(end.through(), 0);
    var _ = ImportParts.store(client, part.toByteArray(), offersOld);
  }

  private void sendStatements(NodeClient client, FileHead head, List<String> signed)
      throws IOException, NodeUnreachable, ApiProblem {
    if (!signed.isEmpty() && !hasSentStatements) {
      ByteArrayOutputStream part = new ByteArrayOutputStream();
      TransactionWriter.begin(part, head).addStatements(signed);
      var _ = ImportParts.store(client, part.toByteArray(), offersOld);
      hasSentStatements = true;
    }
  }

  private void onDamage(Part.Damage damage) {
    damaged++;
    if (damaged <= MAX_DESCRIBED) {
      console()
          .say(
              "%s: damaged at byte %d%s"
                  .formatted(
                      file,
                      damage.at(),
                      damage.id().map(id -> ", transaction " + id + " is left out").orElse("")));
    }
  }

  private void send(NodeClient client, FileHead head, List<Part.Entry> batch, Progress progress)
      throws IOException, NodeUnreachable, ApiProblem {
    // Transactions that are here may have to be offered.
    List<Part.Entry> missing = skipsStored && !offersOld ? missing(client, batch) : batch;
    stored += batch.size() - missing.size();
    known += batch.size() - missing.size();
    if (missing.isEmpty()) {
      return;
    }
    skipsStored = false;
    ByteArrayOutputStream part = new ByteArrayOutputStream();
    TransactionWriter writer = TransactionWriter.begin(part, head);
    for (Part.Entry entry : missing) {
      writer.add(entry.sequence(), entry.receivedAt(), entry.transaction());
    }

    ImportJson.Imported response = ImportParts.store(client, part.toByteArray(), offersOld);
    stored += response.stored();
    known += response.known();
    old += response.old();
    tooLarge += response.tooLarge();
    invalid += response.invalid();
    warnOfPruning(response);
    progress.say(() ->
        file + ": " + Formats.count(read, "transaction") + " read, " + (stored - known) + " new");
  }

  /** Says once that the node prunes what it has just imported. */
  private void warnOfPruning(ImportJson.Imported response) {
    before = before < 0 ? response.after() : before;
    if (!isPruning && response.first() > before + 1) {
      isPruning = true;
      console()
          .say(
              "the import exceeds the node's retention limit, so the first transactions are already"
                  + " being deleted; to keep them, raise the retention and import the file again");
    }
  }

  private static List<Part.Entry> missing(NodeClient client, List<Part.Entry> batch)
      throws NodeUnreachable, ApiProblem {
    Set<TxId> missing =
        new HashSet<>(
            client.missing(
                batch.stream().map(Part.Entry::transaction).map(Transaction::id).toList()));
    return batch.stream().filter(entry -> missing.contains(entry.transaction().id())).toList();
  }

  private void summary(long missing, boolean complete) {
    if (output.isJson()) {
      console()
          .print(
              CliJson.line(
                  Map.of(
                      "schema",
                      "import/v1",
                      "file",
                      file,
                      "stored",
                      stored,
                      "known",
                      known,
                      "old",
                      old,
                      "tooLarge",
                      tooLarge,
                      "invalid",
                      invalid,
                      "damaged",
                      missing,
                      "complete",
                      complete)));
    } else {
      console()
          .print(
              "imported  %s  %s, %d of them new"
                  .formatted(file, Formats.count(stored, "transaction"), stored - known));
    }
    if (old > 0) {
      console()
          .say(
              Formats.count(old, "transaction")
                  + " older than 7 days will stay on this node, because connected nodes may"
                  + " have had such transactions before. If not, "
                  + hints().in("'sorcha-peer import --offer-old FILE' offers them"));
    }
    if (tooLarge > 0) {
      console()
          .say(
              Formats.count(tooLarge, "transaction")
                  + (tooLarge == 1 ? " exceeds" : " exceed")
                  + " this node's limit: raise"
                  + " TransactionDistribution.MaxTransactionSize and import the file again");
    }
    if (invalid > 0) {
      console()
          .say(
              "the validator has rejected "
                  + Formats.count(invalid, "transaction")
                  + "; "
                  + hints().in("'sorcha-peer invalid' shows why"));
    }
    if (!complete) {
      console()
          .say(
              file
                  + " ends early, and its last transactions are missing: copy or export it again,"
                  + " and import the whole file");
    } else if (missing > 0) {
      console()
          .say(
              missing
                  + " damaged transactions are missing: copy or export the file again, and import"
                  + " it");
    }
  }
}
