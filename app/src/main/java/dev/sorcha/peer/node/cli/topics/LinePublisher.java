package dev.sorcha.peer.node.cli.topics;

import dev.sorcha.peer.node.api.model.TopicJson;
import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.command.Sender;
import dev.sorcha.peer.node.cli.json.Document;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.Formats;
import dev.sorcha.peer.node.cli.topics.LineBatches.Line;
import dev.sorcha.peer.node.topics.envelope.TopicLimits;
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

  /** Receives the responses in the order of the input. */
  interface Listener {
    void onPublished(Document<TopicJson.Published> response) throws CommandFailed, NodeUnreachable;
  }

  private final Sender sender;
  private final String topic;
  private final Map<String, String> headers;
  private final @Nullable String key;
  private final Listener listener;
  private int maxLines;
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
      @Nullable String key,
      Listener listener) {
    this.sender = sender;
    this.topic = topic;
    this.headers = headers;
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

  /** Halves a batch that is too large for the node, until it fits or the cause is one line. */
  private void publish(List<Line> batch)
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    resumeLine = batch.getFirst().number();
    lastSentLine = batch.getLast().number();
    List<byte[]> payloads = batch.stream().map(line -> line.bytes().toByteArray()).toList();
    String batchKey = key == null ? UUID.randomUUID().toString() : key + ":" + resumeLine;
    Document<TopicJson.Published> response;
    try {
      response =
          sender.publish(
              client -> new TopicClient(client).publish(topic, payloads, headers, batchKey));
    } catch (ApiProblem refusal) {
      if (batch.size() == 1 || !refusal.code().equals("TOO_LARGE") || sender.isOutcomeUnknown()) {
        throw refusal;
      }
      int half = batch.size() / 2;
      maxLines = Math.min(maxLines, half);
      publish(batch.subList(0, half));
      publish(batch.subList(half, batch.size()));
      return;
    }
    resumeLine = lastSentLine + 1;
    published += batch.size();
    known += response.value().already() ? batch.size() : 0;
    listener.onPublished(response);
  }

  /** Says how many lines are published. */
  String summary() {
    return Formats.count(published, "message")
        + " published"
        + (known == 0 ? "" : ", " + known + " of them already before");
  }

  /** Says where to resume after a failure; empty if no line was sent. */
  Optional<String> remedy() {
    if (resumeLine == 0) {
      return Optional.empty();
    }
    String resume =
        "stopped at line %d; resume with --from-line %d".formatted(resumeLine, resumeLine);
    if (!sender.isOutcomeUnknown()) {
      return Optional.of(resume);
    }
    return Optional.of(
        key == null
            ? "%s, but the outcome is unknown up to line %d: first check with 'sorcha-peer subscribe TOPIC --last 1'"
                .formatted(resume, lastSentLine)
            : resume + " and the same --key within ten minutes, because its outcome is unknown");
  }
}
