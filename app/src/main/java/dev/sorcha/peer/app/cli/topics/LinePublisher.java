package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.Sender;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.topics.LineBatches.Line;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Publishes the lines of a text in their order, with a request for each batch. */
final class LinePublisher {

  /** Leaves room for a line number in an idempotency key. */
  static final int MAX_KEY_LENGTH = 100;

  /** Leaves room in a priority envelope for the application's name and the idempotency key. */
  private static final int MAX_PRIORITY_BYTES =
      PriorityTopics.MAX_ENVELOPE_BYTES
          - Envelope.MAX_OVERHEAD_BYTES
          - 2 * TopicLimits.MAX_ID_LENGTH;

  /** Receives the responses in the order of the input. */
  interface Listener {
    void onPublished(Document<TopicJson.Published> response) throws CommandFailed, NodeUnreachable;
  }

  private final Sender sender;
  private final String topic;
  private final Map<String, String> headers;
  private final Expiry expiry;
  private final @Nullable String key;
  private final Listener listener;
  private int maxLines;

  /** Unknown until a batch is large enough for it to matter. */
  private @Nullable Boolean hasPriority;

  // The progress changes under this object's lock, because a shutdown hook may report it.
  private long published;
  private long known;

  /** The first line that is not known to be published, and the last one of its request. */
  private long resumeLine;

  private long lastSentLine;

  /**
   * @param key the user's key. Batches differ from run to run, so each line then has a request and
   *     a key of its own
   */
  LinePublisher(
      Sender sender,
      String topic,
      Map<String, String> headers,
      Expiry expiry,
      @Nullable String key,
      Listener listener) {
    this.sender = sender;
    this.topic = topic;
    this.headers = headers;
    this.expiry = expiry;
    this.key = key;
    this.listener = listener;
    this.maxLines = key == null ? TopicLimits.MAX_MESSAGES : 1;
  }

  void publishAll(LineBatches input)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    for (List<Line> batch = input.next(maxLines); !batch.isEmpty(); batch = input.next(maxLines)) {
      publish(batch);
    }
  }

  /**
   * Halves a batch that is too large for the node or for priority, until it fits or is one line.
   */
  private void publish(List<Line> batch)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    onSending(batch);
    // The time in which lines gather counts towards their lifetime.
    MessageMarks marks = expiry.marksAt(batch.getFirst().readAt());
    if (batch.size() > 1 && wouldLosePriority(batch, marks)) {
      publishHalves(batch);
      return;
    }
    List<byte[]> payloads = batch.stream().map(line -> line.bytes().toByteArray()).toList();
    String batchKey = key == null ? UUID.randomUUID().toString() : key + ":" + resumeLine;
    Document<TopicJson.Published> response;
    try {
      response =
          sender.publish(
              client -> new TopicClient(client).publish(topic, payloads, headers, marks, batchKey));
    } catch (ApiProblem refusal) {
      if (batch.size() == 1 || !refusal.code().equals("TOO_LARGE") || sender.isOutcomeUnknown()) {
        throw refusal;
      }
      maxLines = Math.min(maxLines, batch.size() / 2);
      publishHalves(batch);
      return;
    }
    onAccepted(batch.size(), response.value().already());
    listener.onPublished(response);
  }

  private void publishHalves(List<Line> batch)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    publish(batch.subList(0, batch.size() / 2));
    publish(batch.subList(batch.size() / 2, batch.size()));
  }

  private boolean wouldLosePriority(List<Line> batch, MessageMarks marks) throws CommandFailed {
    long bytes =
        batch.stream()
            .mapToLong(it -> new MessageContent(it.bytes(), headers, marks).sizeBytes())
            .sum();
    if (bytes <= MAX_PRIORITY_BYTES) {
      return false;
    }
    if (hasPriority == null) {
      try {
        hasPriority = new TopicClient(sender.client()).hasPriority(topic);
      } catch (NodeUnreachable _) {
        // Small batches suit any topic, and their requests wait for a node that is restarting.
        return true;
      }
    }
    return hasPriority;
  }

  private synchronized void onSending(List<Line> batch) {
    resumeLine = batch.getFirst().number();
    lastSentLine = batch.getLast().number();
  }

  private synchronized void onAccepted(int count, boolean wasKnown) {
    resumeLine = lastSentLine + 1;
    published += count;
    known += wasKnown ? count : 0;
  }

  /** Says how many lines are published. */
  synchronized String summary() {
    return Formats.count(published, "message")
        + " published"
        + (known == 0 ? "" : ", " + known + " of them already before");
  }

  /**
   * Says what is published and where to resume; empty if no line was sent.
   *
   * @param isOutcomeUnknown whether the node may have published a request without a response
   */
  synchronized Optional<String> remedy(boolean isOutcomeUnknown) {
    if (resumeLine == 0) {
      return Optional.empty();
    }
    String resume =
        "%s; stopped at line %d; resume with --from-line %d"
            .formatted(summary(), resumeLine, resumeLine);
    if (!isOutcomeUnknown || resumeLine > lastSentLine) {
      return Optional.of(resume);
    }
    return Optional.of(
        key == null
            ? "%s, but the outcome is unknown up to line %d: first check with 'sorcha-peer subscribe TOPIC --last 1'"
                .formatted(resume, lastSentLine)
            : resume + " and the same --key within ten minutes, because its outcome is unknown");
  }
}
