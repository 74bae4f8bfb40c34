package dev.sorcha.peer.app.cli.topics;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ExitDelay;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PayloadInput;
import dev.sorcha.peer.app.cli.command.Sender;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.cli.transactions.EnvelopeMessages;
import dev.sorcha.peer.app.cli.transactions.SubmissionBuffer;
import dev.sorcha.peer.app.cli.transactions.SubmitWait;
import dev.sorcha.peer.app.cli.transactions.WaitTarget;
import dev.sorcha.peer.app.input.TransactionLines;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes a message, or one for each line of a text. */
@Command(
    name = "publish",
    description = "Publish signed, ordered messages in a topic.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer publish stock.eu '{\"sku\":\"A\",\"level\":5}' --header source=till-3",
      "  sorcha-peer publish invoices --file 17.pdf --key invoice-17 --wait custody",
      "  sorcha-peer publish command.aurora close --expires 10m",
      "  seq 1000 | sorcha-peer publish numbers --lines",
      "",
      "Prints the envelope's hash, the topic, the numbers of the messages, and 'new' or 'already'"
          + " when they are on disk. A terminal shows the first message's ID instead of the hash."
          + " Equal payloads are separate messages. If an outcome is"
          + " unknown, the command retries for about ten seconds, which creates no second message.",
      "",
      "Exit status 3: no node answers; 5: timed out; 6: the node refuses; 75: try again later."
    })
public final class PublishCommand extends NodeCommand {

  private static final Duration MAX_LINGER = Duration.ofHours(1);

  /** The envelopes that {@code --wait} waits for. */
  private final List<TxId> envelopes = new ArrayList<>();

  /** How the lines about these envelopes begin. */
  private final Map<TxId, String> names = new HashMap<>();

  private boolean hasReportedExpiry;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      description = "Name of the topic, such as stock.eu.")
  private String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PAYLOAD",
      description =
          "Text of the message, which is sent as UTF-8; - for standard input. With --lines, it"
              + " names the file to read.")
  private @Nullable String payload;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the payload from this file, - for standard input.")
  private @Nullable Path file;

  @Option(
      names = "--text",
      paramLabel = "TEXT",
      description = "Send this text, even if it is - or the name of a file.")
  private @Nullable String text;

  @Option(
      names = "--lines",
      description =
          "Publish each line of a file or standard input as a message, without its line feed. Skips"
              + " blank lines and stops at the first refusal.")
  private boolean lines;

  @Option(
      names = "--from-line",
      paramLabel = "N",
      description = "With --lines: start at this line, to resume after a failure.")
  private long fromLine = 1;

  @Option(
      names = "--linger",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "With --lines: gather lines for this time, such as 1s, so that they share an envelope. A"
              + " full batch and the end of the input send them at once.")
  private Duration linger = Duration.ZERO;

  @Option(
      names = "--header",
      paramLabel = "NAME=VALUE",
      description = "Add a header to each message. Up to 16.")
  private List<String> headers = new ArrayList<>();

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      converter = Expiry.Converter.class,
      description =
          "Deadline after which consumers no longer act on a message: a lifetime such as 10m, which"
              + " begins when the message is read, or a local time such as 2030-03-02T09:15. To"
              + " repeat a command with --key, give a time.")
  private Expiry expiry = new Expiry.Never();

  @Option(
      names = "--key",
      paramLabel = "ID",
      description =
          "Idempotency key: the same command publishes nothing again. Never use it for another"
              + " event. With --lines, each line is sent alone, with the key ID:LINE.")
  private @Nullable String key;

  @Option(
      names = "--wait",
      paramLabel = "all|N%|custody|strict",
      converter = WaitTarget.Converter.class,
      description = "Wait until peers have the envelopes, as the command submit does.")
  private @Nullable WaitTarget target;

  @Option(
      names = "--copies",
      paramLabel = "N",
      description =
          "With --wait custody or strict: nodes that must have the messages on disk, this one"
              + " included: 2 or 3. Fewer are never enough.")
  private int copies;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Time limit of --wait for all messages together (default: 60s).")
  private Duration timeout = Duration.ofSeconds(60);

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    checkInput();
    checkExpiry();
    Map<String, String> parsedHeaders;
    try {
      TopicPatterns.requireTopic(topic);
      checkKey();
      parsedHeaders = parseHeaders();
    } catch (IllegalArgumentException invalid) {
      throw new UsageException(String.valueOf(invalid.getMessage()));
    }
    WaitTarget wanted = WaitTarget.withCopies(target, copies);
    boolean isUrgent = wanted != null && wanted.isCustody();
    try (Sender sender = new Sender(node(), isUrgent)) {

      if (lines) {
        publishLines(sender, parsedHeaders);
      } else {
        publishOne(sender, parsedHeaders, readPayload());
      }
      return wanted == null
          ? ExitCode.OK
          : new SubmitWait(console(), wanted, timeout, output, hints())
              .await(sender.client(), envelopes, names);
    }
  }

  private void checkInput() {
    if (payload == null && file == null && text == null && !lines) {
      throw new UsageException("no message (expected: PAYLOAD, --text, --file or --lines)");
    }
    if (payload != null && file != null) {
      throw new UsageException("PAYLOAD, --file: both given (expected: only one)");
    }
    if (text != null && (payload != null || file != null)) {
      throw new UsageException(
          (file != null ? "--file" : "PAYLOAD") + ", --text: both given (expected: only one)");
    }
    if (!linger.isZero() && (!lines || key != null || linger.compareTo(MAX_LINGER) > 0)) {
      throw new UsageException("--linger (expected: at most 1h, with --lines and without --key)");
    }
    if (fromLine < 1 || (fromLine > 1 && !lines)) {
      throw new UsageException("--from-line: " + fromLine + " (expected: 1 or more, with --lines)");
    }
  }

  private void checkExpiry() {
    if (expiry instanceof Expiry.After(Duration lifetime)) {
      if (lines && key != null) {
        throw new UsageException(
            "--expires: a lifetime gives a repeated line another deadline (expected: a date and"
                + " time, with --lines and --key)");
      }
      if (linger.compareTo(lifetime) >= 0) {
        throw new UsageException("--linger (expected: less than the lifetime of --expires)");
      }
    }
  }

  private void checkKey() {
    int max = lines ? LinePublisher.MAX_KEY_LENGTH : TopicLimits.MAX_ID_LENGTH;
    if (key != null && (TopicLimits.requireId("--key", key).isEmpty() || key.length() > max)) {
      throw new UsageException("--key (expected: 1 to " + max + " characters)");
    }
  }

  private Map<String, String> parseHeaders() {
    Map<String, String> parsed = new TreeMap<>();
    for (String header : headers) {
      int equals = PayloadInput.Text.requireDecoded("--header", header).indexOf('=');
      if (equals < 0) {
        throw new UsageException("--header: '" + Cells.text(header) + "' (expected: NAME=VALUE)");
      }
      String name = header.substring(0, equals).toLowerCase(Locale.ROOT);
      if (parsed.put(name, header.substring(equals + 1)) != null) {
        throw new UsageException("--header: '" + Cells.text(name) + "' is given twice");
      }
    }
    return new MessageContent(ByteString.EMPTY, parsed).headers();
  }

  private PayloadInput input() {
    if (text != null) {
      return new PayloadInput.Text("--text", text);
    }
    if (file != null) {
      return new PayloadInput.NamedFile(file.toString());
    }
    if (payload == null || payload.equals(StandardStreams.NAME)) {
      return new PayloadInput.NamedFile(StandardStreams.NAME);
    }
    return lines ? new PayloadInput.BareFile(payload) : new PayloadInput.Text("PAYLOAD", payload);
  }

  private byte[] readPayload() throws CommandFailed {
    PayloadInput input = input();
    if (payload != null && input instanceof PayloadInput.Text && new File(payload).isFile()) {
      console()
          .say(
              "sending the text '%s', not the file of that name; use --file for the file, or --text to hide this note"
                  .formatted(Cells.text(payload)));
    }
    try (InputStream in = input.open(console())) {
      byte[] bytes = in.readNBytes(SubmissionBuffer.MAX_BYTES + 1);
      if (bytes.length > SubmissionBuffer.MAX_BYTES) {
        throw new CommandFailed(
            ExitCode.REFUSED,
            "TOO_LARGE: %s has more than %d bytes, the most that any node accepts"
                .formatted(input.name(), SubmissionBuffer.MAX_BYTES));
      }
      return bytes;
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(input.name(), unreadable);
    }
  }

  private void publishOne(Sender sender, Map<String, String> parsedHeaders, byte[] bytes)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    String used = key != null ? key : UUID.randomUUID().toString();
    MessageMarks marks = expiry.marksAt(Instant.now());
    try {
      onPublished(
          sender,
          sender.publish(client ->
              new TopicClient(client).publish(topic, List.of(bytes), parsedHeaders, marks, used)));
    } catch (ApiProblem problem) {
      if (problem.code().equals("KEY_REUSED") && expiry instanceof Expiry.After) {
        // The node's remedy, a new key, could publish the message twice.
        throw new CommandFailed(
            problem.exitCode(),
            "KEY_REUSED: a message with the key '%s' is already published, and nothing was added. A lifetime gives each run another deadline; to repeat a command, give --expires the same date and time in each run"
                .formatted(used));
      }
      throw problem;
    } finally {
      if (sender.isOutcomeUnknown()) {
        console()
            .say(
                "the outcome is unknown: repeat the command within ten minutes with --key "
                    + used
                    + (expiry instanceof Expiry.After
                        ? " and --expires " + MessageText.time(marks.expiresAt())
                        : ""));
      }
    }
  }

  private void publishLines(Sender sender, Map<String, String> parsedHeaders)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    LinePublisher linePublisher =
        new LinePublisher(
            sender, topic, parsedHeaders, expiry, key, response -> onPublished(sender, response));
    PayloadInput input = input();
    boolean isComplete = false;
    ExitDelay exit = new ExitDelay();
    try (InputStream in = input.open(console())) {
      TransactionLines reader = new TransactionLines(in, input.name(), fromLine);
      LineBatches batches = new LineBatches(reader, linger);
      if (!linger.isZero()) {
        exit.begin(batches::stop, () -> linePublisher.remedy(true).ifPresent(console()::say));
      }
      linePublisher.publishAll(batches);
      if (batches.isStopped()) {
        return;
      }
      isComplete = true;
      reader.unseen().map(note -> note.replace("transaction", "message")).ifPresent(console()::say);
      console()
          .say(
              linePublisher.summary()
                  + (reader.blank() == 0
                      ? ""
                      : ", " + Formats.count(reader.blank(), "blank line") + " skipped"));
    } catch (TransactionLines.Refused refused) {
      String message = String.valueOf(refused.getMessage());
      throw new CommandFailed(
          message.startsWith("TOO_LARGE") ? ExitCode.REFUSED : ExitCode.USAGE, message);
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(input.name(), unreadable);
    } finally {
      if (!isComplete) {
        linePublisher.remedy(sender.isOutcomeUnknown()).ifPresent(console()::say);
      }
      exit.end();
    }
  }

  private void onPublished(Sender sender, Document<TopicJson.Published> response)
      throws CommandFailed, NodeUnreachable {
    TopicJson.Published published = response.value();
    if (Boolean.TRUE.equals(published.expired()) && !hasReportedExpiry) {
      // It may be the late retry of a command whose outcome is unknown, so it is no error.
      hasReportedExpiry = true;
      console()
          .say(
              "the deadline has passed, so consumers will not act on this"
                  + (expiry instanceof Expiry.After
                      ? "; this machine's clock may be behind that of the node or its peers"
                      : ""));
    }
    String name =
        output.isJson()
            ? ""
            : EnvelopeMessages.firstCell(
                console(), sender.client(), published.envelope(), published.firstNumber());
    console()
        .print(
            output.isJson()
                ? response
                : String.join(
                    "  ",
                    name,
                    topic,
                    MessageText.numbers(
                        published.firstNumber(), published.firstNumber() + published.count() - 1),
                    published.already() ? "already" : "new"));
    if (target != null) {
      if (envelopes.size() == SubmitWait.MAX_AWAITED) {
        throw new CommandFailed(
            ExitCode.USAGE,
            "--wait: more than " + SubmitWait.MAX_AWAITED + " envelopes; publish fewer at a time");
      }
      TxId envelope = TxId.parse(published.envelope());
      envelopes.add(envelope);
      names.put(envelope, name);
    }
  }
}
