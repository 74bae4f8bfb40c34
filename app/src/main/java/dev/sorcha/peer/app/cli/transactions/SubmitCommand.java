package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PayloadInput;
import dev.sorcha.peer.app.cli.command.Sender;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.input.TransactionLines;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Submits transactions to a node, in the order of the input. */
@Command(
    name = "submit",
    description = "Submit transactions; each is on disk when its line is printed.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer submit order.json invoice.pdf     each file is a transaction",
      "  sorcha-peer submit --text 'order 1'           the text is a transaction",
      "  seq 1000 | sorcha-peer submit --lines -       each line is a transaction",
      "  sorcha-peer submit --exported dead.jsonl      submit the output of 'dead export' again",
      "  sorcha-peer submit --wait all order.json      wait until every linked peer has it",
      "",
      "Prints hash, sequence and 'new' or 'already' per transaction. Stops at the first refusal."
          + " Submitting the same bytes again is safe.",
      "Exit status 3: no node answers; 6: the node refuses; 75: try again later.",
      "",
      "--lines sends every byte of a line except its line feed, also a carriage return. It skips"
          + " blank lines, and refuses a text with the byte order mark of UTF-16.",
      "",
      "With --wait, a second line per transaction says how many peers have it. Exit status 5: the"
          + " time-out has passed, and the node continues; 6: no peer took the transaction."
    })
public final class SubmitCommand extends NodeCommand {

  private long accepted;
  private long known;
  private long blankLines;

  /** The line at which to resume after a failure, or 0 for the start of the file. */
  private long resumeLine;

  private boolean isLineTooLarge;

  /** Transactions that {@code --wait} waits for. */
  private final List<TxId> submitted = new ArrayList<>();

  @Option(
      names = "--lines",
      description =
          "Submit each line of the input as a transaction, without its line feed. Blank lines are"
              + " skipped.")
  private boolean lines;

  @Option(
      names = "--from-line",
      paramLabel = "N",
      description =
          "With --lines or --exported: start at this line of the first file, to resume after a"
              + " failure.")
  private long fromLine = 1;

  @Option(names = "--exported", description = "Read the output of 'sorcha-peer dead export'.")
  private boolean exported;

  @Mixin private TextOutput output = new TextOutput();

  @Option(
      names = "--wait",
      paramLabel = "all|N%|custody|strict",
      converter = WaitTarget.Converter.class,
      description =
          "Wait until all or this percentage of the linked peers have the transaction, or until"
              + " custody: three nodes have stored it, or both nodes of a network of two. With"
              + " strict, fewer than three are never enough.")
  private @Nullable WaitTarget target;

  @Option(
      names = "--copies",
      paramLabel = "N",
      description =
          "With --wait custody or strict: nodes that must have the transaction on disk, this one"
              + " included: 2 or 3. Fewer are never enough.")
  private int copies;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Time limit of --wait for all transactions together (default: 60s).")
  private Duration timeout = Duration.ofSeconds(60);

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read this file, like the parameter FILE. May be repeated.")
  private List<Path> namedFiles = new ArrayList<>();

  @Option(
      names = "--text",
      paramLabel = "TEXT",
      description = "Submit this text as UTF-8 instead of a file. May be repeated.")
  private List<String> texts = new ArrayList<>();

  @Parameters(
      arity = "0..*",
      paramLabel = "FILE",
      description = "Files to read, - for standard input.")
  private List<Path> files = new ArrayList<>();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (lines && exported) {
      throw new CommandFailed(
          ExitCode.USAGE, "--lines, --exported: both given (expected: at most one)");
    }
    if (fromLine < 1 || (fromLine > 1 && !lines && !exported)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--from-line: " + fromLine + " (expected: 1 or more, with --lines or --exported)");
    }
    List<PayloadInput> inputs = inputs();
    WaitTarget wanted = WaitTarget.withCopies(target, copies);
    String at = "";
    boolean complete = false;
    try (Sender sender = new Sender(node(), wanted != null && wanted.isCustody())) {
      NodeClient client = sender.client();
      LineSubmitter lineSubmitter = new LineSubmitter(sender, this::accepted);
      for (PayloadInput input : inputs) {
        at = input.name();
        try (InputStream in = input.open(console())) {
          if (lines) {
            submitLines(lineSubmitter, at, in);
          } else if (exported) {
            submitExported(client, at, in);
          } else {
            submitWhole(client, in);
          }
        } catch (SubmissionBuffer.TooLarge tooLarge) {
          throw new CommandFailed(
              ExitCode.REFUSED,
              "TOO_LARGE: "
                  + at
                  + " has more than "
                  + SubmissionBuffer.MAX_BYTES
                  + " bytes, the most that any node accepts");
        } catch (ApiProblem refusal) {
          isLineTooLarge = resumeLine > 0 && refusal.code().equals("TOO_LARGE");
          throw refusal;
        } catch (IOException unreadable) {
          throw InputFiles.unreadable(at, unreadable);
        }
      }
      complete = true;
      return wanted == null
          ? ExitCode.OK
          : new SubmitWait(console(), wanted, timeout, output, hints())
              .await(sender.client(), submitted);
    } finally {
      summary(complete, at, inputs.size());
    }
  }

  /** Accepts one form only, because the parser does not keep the order between different ones. */
  private List<PayloadInput> inputs() {
    List<PayloadInput> inputs = new ArrayList<>();
    for (Path file : files) {
      inputs.add(new PayloadInput.BareFile(file.toString()));
    }
    for (Path file : namedFiles) {
      inputs.add(new PayloadInput.NamedFile(file.toString()));
    }
    for (String text : texts) {
      inputs.add(new PayloadInput.Text("--text", text));
    }
    if (inputs.isEmpty()) {
      throw new UsageException(
          "no transaction (expected: FILE, - for standard input, --file or --text)");
    }
    if (inputs.size() > Math.max(files.size(), Math.max(namedFiles.size(), texts.size()))) {
      throw new UsageException("FILE, --file, --text: several given (expected: only one of them)");
    }
    return inputs;
  }

  private void submitWhole(NodeClient client, InputStream in)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem {
    try (SubmissionBuffer body = new SubmissionBuffer()) {
      in.transferTo(body);
      accepted(body.submit(client));
    }
  }

  private void submitLines(LineSubmitter submitter, String file, InputStream in)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    TransactionLines reader = new TransactionLines(in, file, fromLine);
    fromLine = 1;
    try {
      submitter.submitAll(reader);
    } catch (TransactionLines.Refused refused) {
      String message = String.valueOf(refused.getMessage());
      boolean isTooLarge = message.startsWith("TOO_LARGE");
      // The reader cannot skip an oversized first line.
      isLineTooLarge = isTooLarge && reader.lineNumber() > 0;
      throw new CommandFailed(isTooLarge ? ExitCode.REFUSED : ExitCode.USAGE, message);
    } finally {
      resumeLine = isLineTooLarge ? reader.lineNumber() + 1 : submitter.resumeLine();
      blankLines += reader.blank();
      reader.unseen().ifPresent(console()::say);
    }
  }

  private void submitExported(NodeClient client, String file, InputStream in)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem {
    long first = fromLine;
    fromLine = 1;
    resumeLine = first;
    int without =
        DeadLetterExportReader.read(
            in,
            file,
            first,
            (body, line) -> {
              resumeLine = line;
              accepted(body.submit(client));
              resumeLine = line + 1;
            });
    resumeLine = 0;
    if (without > 0) {
      console().say(file + ": " + Formats.count(without, "dead letter") + " without bytes skipped");
    }
  }

  private void accepted(NodeClient.Accepted response) throws CommandFailed {
    accepted++;
    if (target != null) {
      remember(response.id());
    }
    known += response.already() ? 1 : 0;
    console()
        .print(
            output.isJson()
                ? CliJson.line(
                    Map.of(
                        "schema", "submit/v1",
                        "hash", response.id().hex(),
                        "sequence", response.sequence(),
                        "already", response.already()))
                : (StandardStreams.hasViewer(console()) ? "%s  sequence %d  %s" : "%s  %d  %s")
                    .formatted(
                        response.id(),
                        response.sequence(),
                        response.already() ? "already" : "new"));
  }

  private void remember(TxId id) throws CommandFailed {
    if (submitted.size() >= SubmitWait.MAX_AWAITED) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--wait: more than " + SubmitWait.MAX_AWAITED + " transactions; submit fewer at a time");
    }
    submitted.add(id);
  }

  private void summary(boolean complete, String at, int inputCount) {
    boolean skipsLaterLine = isLineTooLarge && resumeLine > 1;
    if (accepted == 0
        ? !complete && !skipsLaterLine
        : complete && accepted == 1 && blankLines == 0) {
      return;
    }
    StringBuilder text = new StringBuilder();
    text.append(accepted).append(" accepted");
    if (known > 0) {
      text.append(", ").append(known).append(" already known");
    }
    if (blankLines > 0) {
      text.append(", ").append(Formats.count(blankLines, "blank line")).append(" skipped");
    }
    if (!complete) {
      text.append(at.isEmpty() ? "" : "; stopped at " + at);
      if (resumeLine > 0) {
        text.append(", line ").append(resumeLine);
        text.append(isLineTooLarge ? "; split that line or submit it separately, then" : ";");
        text.append(" resume with --from-line ").append(resumeLine + (isLineTooLarge ? 1 : 0));
        text.append(inputCount > 1 ? ", without the files before it" : "");
      }
    }
    console().say(text.toString());
  }
}
