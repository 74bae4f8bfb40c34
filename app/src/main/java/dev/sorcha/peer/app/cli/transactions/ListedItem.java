package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A line of a list: a plain transaction, or one message of an envelope.
 *
 * @param row the transaction that is or carries it
 * @param id the hash of a plain transaction, or the ID of a message
 * @param topic empty for a plain transaction
 * @param start all bytes of the content, or the first ones
 */
@SuppressWarnings("ArrayRecordComponent") // Items are never compared.
public record ListedItem(
    DeliveryJson.Row row,
    String id,
    String topic,
    Map<String, String> headers,
    byte[] start,
    int sizeBytes) {

  /**
   * Returns the messages of a valid envelope of the node's network, and any other transaction as it
   * is.
   */
  public static List<ListedItem> of(DeliveryJson.Row row, StoredTransactions node)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    byte[] start = PayloadText.decode(row.text(), row.data());
    try {
      if (Envelope.hasPrefix(start)) {
        start = node.body(row);
      }
      if (Envelope.hasPrefix(start)) {
        Envelope envelope = Envelope.parse(start);
        if (node.isOwnNetwork(envelope.network(), row)) {
          return messages(row, envelope);
        }
      }
    } catch (InvalidEnvelopeException plain) {
      // The node treats it as a plain transaction, too.
    } catch (ApiProblem problem) {
      if (problem.exitCode() != ExitCode.NOT_FOUND) {
        throw problem;
      }
      // It was pruned a moment ago, and the row is all that is left.
    }
    return List.of(new ListedItem(row, row.hash(), "", Map.of(), preview(start), row.size()));
  }

  private static List<ListedItem> messages(DeliveryJson.Row row, Envelope envelope)
      throws InvalidEnvelopeException {
    TxId identity = new EnvelopeVerifier().verify(envelope);
    List<ListedItem> items = new ArrayList<>();
    for (MessageBatch batch : envelope.batches()) {
      for (MessageContent message : batch.messages()) {
        String id = Envelope.messageId(identity, items.size()).hex();
        byte[] payload = message.payload().toByteArray();
        items.add(
            new ListedItem(
                row,
                id,
                envelope.header().topic(),
                message.headers(),
                preview(payload),
                payload.length));
      }
    }
    return items;
  }

  /** Cuts a payload between two characters, in case it is UTF-8. */
  private static byte[] preview(byte[] payload) {
    int end = StoredTransactions.PREVIEW_BYTES;
    if (payload.length <= end) {
      return payload;
    }
    for (int steps = 0; steps < 3 && (payload[end] & 0xc0) == 0x80; steps++) {
      end--;
    }
    return Arrays.copyOf(payload, end);
  }

  /** Formats the content in one line, after the topic of a message. */
  public String content() {
    return topic.isEmpty()
        ? PayloadText.line(start, sizeBytes)
        : "("
            + PayloadText.escape(topic)
            + ") "
            + PayloadText.headers(headers)
            + PayloadText.line(start, sizeBytes);
  }

  public ObjectNode json() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("sequence", row.sequence())
            .put("hash", row.hash())
            .put("receivedAt", row.receivedAt())
            .put("from", row.from())
            .put("size", sizeBytes);
    if (!topic.isEmpty()) {
      json.put("id", id).put("topic", topic);
      headers.forEach(json.putObject("headers")::put);
    }
    if (start.length < sizeBytes) {
      json.put("truncated", true);
    }
    return PayloadText.put(json, start);
  }
}
