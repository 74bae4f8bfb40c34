package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.core.model.TxId;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A client for the outbox and the dead letters of a running node. */
public final class OutboxClient {

  /** A page has 200 rows, so no outbox fills this many. */
  private static final int MAX_PAGES = 100_000;

  /** The maximum number of hashes that a node accepts in one request. */
  private static final int MAX_HASHES = 1_000;

  /** The longest time for which a node delays its response. */
  public static final long MAX_WAIT_SECONDS = 20;

  private final NodeClient node;

  public OutboxClient(NodeClient node) {
    this.node = node;
  }

  /** Returns the status of a transaction. */
  public Document<StatusJson> statusOf(TxId id) throws NodeUnreachable, ApiProblem {
    return node.get("/api/v1/transactions/" + id.hex() + "/status?ask=false", StatusJson.class);
  }

  /** Returns the status with the answers of the linked peers, which takes up to two seconds. */
  public Document<StatusJson> statusFromPeers(TxId id) throws NodeUnreachable, ApiProblem {
    return node.get("/api/v1/transactions/" + id.hex() + "/status", StatusJson.class);
  }

  /**
   * Returns the status as soon as enough nodes have the transaction on disk, or after this time.
   *
   * @param copies the number of nodes, including this one
   * @param strict whether to wait for that number instead of custody
   * @param seconds at most {@link #MAX_WAIT_SECONDS}
   */
  public Document<StatusJson> statusOnceCopied(TxId id, int copies, boolean strict, long seconds)
      throws NodeUnreachable, ApiProblem {
    String wait = strict ? "wait=strict&copies=" + copies : "wait=custody";
    return node.get(
        "/api/v1/transactions/%s/status?%s&seconds=%d".formatted(id.hex(), wait, seconds),
        StatusJson.class);
  }

  /**
   * The outbox of a node.
   *
   * @param head the first page, which has the totals
   * @param entries the entries of all pages
   */
  public record Queue(Document<OutboxJson.Queue> head, List<Document<OutboxJson.Entry>> entries) {}

  /**
   * Returns the first entries of the outbox.
   *
   * @param max limit of entries
   */
  public Queue queue(long max) throws NodeUnreachable, ApiProblem {
    List<Document<OutboxJson.Entry>> entries = new ArrayList<>();
    Document<OutboxJson.Queue> head = node.get("/api/v1/queue?after=0", OutboxJson.Queue.class);
    Document<OutboxJson.Queue> page = head;
    for (int pages = 1; pages < MAX_PAGES; pages++) {
      entries.addAll(page.elements("entries", OutboxJson.Entry.class));
      Long next = page.value().next();
      if (next == null || entries.size() >= max) {
        break;
      }
      page = node.get("/api/v1/queue?after=" + next, OutboxJson.Queue.class);
    }
    return new Queue(head, entries.stream().limit(max).toList());
  }

  /** Returns all dead letters whose reason contains this text. */
  public List<Document<OutboxJson.Letter>> deadLetters(String reason)
      throws NodeUnreachable, ApiProblem {
    List<Document<OutboxJson.Letter>> letters = new ArrayList<>();
    long after = 0;
    for (int pages = 0; pages < MAX_PAGES; pages++) {
      Document<OutboxJson.Letters> page =
          node.get(
              "/api/v1/dead-letters?after=" + after + "&reason=" + encoded(reason),
              OutboxJson.Letters.class);
      letters.addAll(page.elements("deadLetters", OutboxJson.Letter.class));
      Long next = page.value().next();
      if (next == null) {
        break;
      }
      after = next;
    }
    return letters;
  }

  /** Returns the same dead letters with their bytes, one line of JSON each. */
  public InputStream export(String reason) throws NodeUnreachable, ApiProblem {
    return node.stream("/api/v1/dead-letters/export?reason=" + encoded(reason));
  }

  /** Starts a drain. The node reports its progress as one line of JSON per second. */
  public InputStream drain(Duration timeout) throws NodeUnreachable, ApiProblem {
    return node.stream("/api/v1/drain", new RequestJson.DrainRequest(timeout.toMillis()));
  }

  /**
   * Retries or discards dead letters.
   *
   * @param verb {@code retry} or {@code discard}
   * @return number of dead letters that were changed
   */
  public int change(String verb, List<String> hashes) throws NodeUnreachable, ApiProblem {
    int changed = 0;
    for (int from = 0; from < hashes.size(); from += MAX_HASHES) {
      List<String> batch = hashes.subList(from, Math.min(from + MAX_HASHES, hashes.size()));
      RequestJson.SelectionRequest request = new RequestJson.SelectionRequest(batch, null, null);
      changed +=
          node.post("/api/v1/dead-letters/" + verb, request, OutboxJson.Change.class)
              .value()
              .count();
    }
    return changed;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
