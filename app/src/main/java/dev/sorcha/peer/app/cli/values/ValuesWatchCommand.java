package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.OutputPipe;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.client.internal.FailedAttempt;
import dev.sorcha.peer.client.internal.Resumption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a table, and then each change of it. */
@Command(
    name = "watch",
    description = "Show a table, and then its changes as they arrive.",
    footer = {
      "Each state begins with a line that says whether the table is complete. The keys that were"
          + " added (+), changed (~) and deleted (-) follow it. With --output json, each line is"
          + " the whole table. States that follow each other quickly may be shown as one."
          + " When the owner confirms a state, it is shown again, and --count does not count that.",
      "",
      "Waits for a table that the node does not have yet, and continues after a restart of the"
          + " node. Exit status 0: --count is reached; 5: --timeout has passed before that, or"
          + " before the table arrived; 130: ^C."
    })
final class ValuesWatchCommand extends NodeCommand {

  @Parameters(paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Option(names = "--origin", paramLabel = "MEMBER", description = ReadOptions.ORIGIN_HELP)
  private @Nullable String origin;

  @Option(names = "--count", paramLabel = "N", description = "Stop after this many states.")
  private @Nullable Long count;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Stop after this time, such as 30s or 5m.")
  private @Nullable Duration timeout;

  @Mixin private TextOutput output = new TextOutput();

  private final Resumption resumption = new Resumption(false, false);
  private final AtomicReference<@Nullable NodeClient> inUse = new AtomicReference<>();
  private volatile boolean isOutputClosed;
  private Map<String, byte[]> shown = Map.of();
  private long seen;

  /** Null while the node has no table, and before its first response. */
  private @Nullable ShownTable last;

  private boolean isWaiting;

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    UsageException.requireAtLeast("--count", count, 1);
    CompletableFuture<Boolean> timer = new CompletableFuture<>();
    var _ = timer.thenRun(this::end);
    if (timeout != null) {
      var _ = timer.completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
    Thread reader =
        OutputPipe.whenClosed(() -> {
          isOutputClosed = true;
          end();
        });
    try {
      follow();
    } finally {
      reader.interrupt();
      timer.cancel(false);
    }
    if (isOutputClosed || seen >= Objects.requireNonNullElse(count, 1L)) {
      return ExitCode.OK;
    }
    console().say(Formats.count(seen, "state") + " of the table arrived before the time-out");
    return ExitCode.TIMED_OUT;
  }

  /** Closing the client interrupts a pending request. */
  private void end() {
    resumption.close();
    NodeClient client = inUse.get();
    if (client != null) {
      client.close();
    }
  }

  private void follow() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    while (!resumption.isClosed()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      try (NodeClient client = connect()) {
        inUse.set(client);
        while (!resumption.isClosed()) {
          poll(client);
          resumption.onConnected();
          resumption.onProgress();
        }
      } catch (NodeUnreachable gone) {
        if (!resumption.hasConnected() && !resumption.isClosed()) {
          throw gone;
        }
        resumption.recover(FailedAttempt.NO_RESPONSE, new Notices());
      } catch (ApiProblem problem) {
        if (!resumption.hasConnected() || !resumption.recover(problem.attempt(), new Notices())) {
          throw problem;
        }
      }
    }
  }

  private void poll(NodeClient client) throws CommandFailed, NodeUnreachable, ApiProblem {
    ValueClient node = new ValueClient(client);
    try {
      (last == null && !isWaiting
              ? Optional.of(node.table(topic, origin, null))
              : node.awaitOther(topic, origin, last))
          .ifPresent(table -> show(table, client.now()));
    } catch (ApiProblem problem) {
      if (!problem.code().equals("TABLE_UNKNOWN")) {
        throw problem;
      }
      if (!isWaiting) {
        console().say("waiting for the table (" + problem.getMessage() + ")");
      }
      isWaiting = true;
      last = null;
    }
  }

  private void show(ShownTable table, Instant now) {
    boolean isConfirmation = last != null && last.facts().etag().equals(table.facts().etag());
    last = table;
    isWaiting = false;
    if (!output.isJson()) {
      Map<String, byte[]> values = table.values();
      try (LongOutput out = new LongOutput(console())) {
        out.line(table.summary(now));
        printChanges(values, out);
      }
      shown = values;
    } else {
      table.printJson(console());
      if (!table.facts().complete()) {
        console().say(table.summary(now));
      }
    }
    seen += isConfirmation ? 0 : 1;
    isOutputClosed |= console().out().checkError();
    if (isOutputClosed || (count != null && seen >= count)) {
      resumption.close();
    }
  }

  private void printChanges(Map<String, byte[]> values, LongOutput out) {
    values.forEach((key, value) -> {
      if (!Arrays.equals(value, shown.get(key))) {
        String sign = shown.containsKey(key) ? "~ " : "+ ";
        out.line(sign + PayloadText.escape(key) + "  " + PayloadText.line(value, value.length));
      }
    });
    shown.keySet().stream()
        .filter(key -> !values.containsKey(key))
        .forEach(key -> out.line("- " + PayloadText.escape(key)));
  }

  private final class Notices implements Resumption.Listener {

    @Override
    public void onMoved() {
      // Only a named subscriber can be moved.
    }

    @Override
    public void onInterrupted() {
      console().say("the connection to the node was lost; continuing when the node is back");
    }
  }
}
