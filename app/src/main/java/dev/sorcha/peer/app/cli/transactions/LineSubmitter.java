package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient.Accepted;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.Sender;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.input.TransactionLines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Submits lines. Those that have already arrived share a request, and so an fsync. */
final class LineSubmitter {

  private static final int MAX_LINES = 256;

  /** With the lines that the reader has buffered, this stays below the API's limit of 1 MiB. */
  private static final int MAX_FIRST_LINE_BYTES = 512 << 10;

  /** Receives the accepted lines in the order of the input. */
  interface Listener {
    void onAccepted(Accepted line) throws CommandFailed;
  }

  private final Sender sender;
  private final Listener listener;
  private boolean usesBatches = true;
  private int longestAccepted;
  private long resumeLine;

  LineSubmitter(Sender sender, Listener listener) {
    this.sender = sender;
    this.listener = listener;
  }

  void submitAll(TransactionLines reader)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    for (Optional<byte[]> line = reader.next(); line.isPresent(); line = reader.next()) {
      List<byte[]> batch = new ArrayList<>();
      List<Long> numbers = new ArrayList<>();
      batch.add(line.get());
      numbers.add(reader.lineNumber());
      while (mayGrow(batch) && reader.isNextBuffered()) {
        batch.add(reader.next().orElseThrow());
        numbers.add(reader.lineNumber());
      }
      submit(batch, numbers);
    }
    resumeLine = 0;
  }

  /** Returns the first line of an unfinished text that is not known to be accepted, or 0. */
  long resumeLine() {
    return resumeLine;
  }

  /** A line that may be too large ends its batch, so that nothing is sent after its refusal. */
  private boolean mayGrow(List<byte[]> batch) {
    return usesBatches
        && batch.size() < MAX_LINES
        && batch.getLast().length <= Math.min(longestAccepted, MAX_FIRST_LINE_BYTES);
  }

  private void submit(List<byte[]> batch, List<Long> numbers)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    resumeLine = numbers.getFirst();
    List<Optional<Accepted>> outcomes = tryTogether(batch);
    for (int i = 0; i < batch.size(); i++) {
      resumeLine = numbers.get(i);
      Optional<Accepted> outcome = outcomes.get(i);
      try {
        listener.onAccepted(outcome.isPresent() ? outcome.get() : submitAlone(batch.get(i)));
      } catch (ApiProblem | NodeUnreachable failure) {
        // Later lines may have fitted into the outbox, and the user must learn of them.
        for (Accepted later : outcomes.stream().skip(i).flatMap(Optional::stream).toList()) {
          listener.onAccepted(later);
        }
        throw failure;
      }
      longestAccepted = Math.max(longestAccepted, batch.get(i).length);
    }
    resumeLine++;
  }

  /** Returns an empty outcome for each line that still has to be submitted. */
  private List<Optional<Accepted>> tryTogether(List<byte[]> batch)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (batch.size() > 1) {
      try {
        return sender.submit(client -> client.submitBatch(batch));
      } catch (ApiProblem refusal) {
        if (refusal.status() != 404 && refusal.status() != 405) {
          throw refusal;
        }
        // The earliest build does not have the route.
        usesBatches = false;
      }
    }
    return Collections.nCopies(batch.size(), Optional.empty());
  }

  private Accepted submitAlone(byte[] line)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    return sender.submit(client -> client.submit(line));
  }
}
