package dev.sorcha.peer.client;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads deliveries from the node's event stream, which follows the window of a named subscriber,
 * and beside it the bytes that the events lack.
 */
final class EventSource implements NodeCalls.Source {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  /** The node sends a line every ten seconds. */
  private static final long MAX_SILENCE_MILLIS = 30_000;

  /** Events beyond which no more are read: the most transactions in a page. */
  private static final int MAX_ROWS = 1_024;

  /** The largest window of a stream, and so the most events before its last one. */
  private static final int MAX_WINDOW = 16_384;

  /** Bodies fetched at a time, where they do not come together. */
  private static final int MAX_FETCHES = 16;

  private static final long MAX_BYTES = 4 << 20;

  /** The events with which the node ends a stream. Their data is problem JSON. */
  private static final Set<String> LAST_EVENTS = Set.of("lagged", "taken", "moved", "removed");

  private final Api api;
  private final Retrier retrier;
  private final InputStream stream;
  private final boolean withEnvelopes;
  private final EventReader lines;

  /** The events of transactions that the application has not got yet. */
  private final Deque<Row> rows = new ArrayDeque<>();

  /** Messages, whose events have their content. */
  private final Deque<Delivery> messages = new ArrayDeque<>();

  /** The bytes in the rows and the messages. */
  private long heldBytes;

  private Optional<Gap> pendingGap = Optional.empty();

  /** The position of the notice that has come last, unless a message has followed it. */
  private long passedThrough;

  /** Whether a notice since the last message has had a gap. Its own event may not be here yet. */
  private boolean hasPassedGap;

  /** Type of the event that is being read; its lines may come apart. */
  private String event = "";

  private final StringBuilder data = new StringBuilder();

  /** The raw payload of that event. */
  private Optional<byte[]> payload = Optional.empty();

  /** Time of the last line, or since when this waits for one. */
  private volatile long heardNanos = System.nanoTime();

  /** Whether a thread waits for a line. A slow application leaves them unread. */
  private volatile boolean reading;

  private volatile boolean closed;

  /** The refusal for a gap, which follows the rows before it. */
  private Optional<Refusal> stop = Optional.empty();

  private record Row(
      long sequence,
      String hash,
      long sizeBytes,
      Optional<Gap> gap,
      String from,
      Instant receivedAt,
      boolean isRetry,
      long rewoundAt,
      Optional<byte[]> body) {

    Delivery with(byte[] bytes) {
      return Delivery.of(sequence, hash, bytes)
          .withOrigin(from, receivedAt)
          .after(gap)
          .withRetry(isRetry)
          .withRewoundAt(rewoundAt);
    }
  }

  private EventSource(Api api, Retrier retrier, InputStream stream, boolean withEnvelopes) {
    this.withEnvelopes = withEnvelopes;
    this.api = api;
    this.retrier = retrier;
    this.stream = stream;
    this.lines = new EventReader(stream);
  }

  /** Opens the stream of a route with its query. Fails with a {@link PeerException}. */
  static CompletableFuture<EventSource> open(
      Api api, Retrier retrier, String route, boolean withEnvelopes) {
    return api.open("/api/v1/" + route)
        .thenApply(stream -> {
          EventSource source = new EventSource(api, retrier, stream, withEnvelopes);
          source.watch();
          return source;
        });
  }

  /** Ends a connection over which nothing comes, not even the node's sign of life. */
  private void watch() {
    long silence = reading ? (System.nanoTime() - heardNanos) / 1_000_000 : 0;
    if (silence >= MAX_SILENCE_MILLIS) {
      close();
    } else if (!closed) {
      retrier.later(MAX_SILENCE_MILLIS - silence, this::watch);
    }
  }

  @Override
  public List<Delivery> next(long max) {
    try {
      if (rows.isEmpty() && messages.isEmpty() && stop.isEmpty()) {
        heardNanos = System.nanoTime();
        reading = true;
        read();
      }
    } catch (IOException broken) {
      throw Refusal.silence("the stream of deliveries broke: " + broken, broken);
    } finally {
      reading = false;
    }
    if (!messages.isEmpty()) {
      return takeMessages(max);
    }
    if (rows.isEmpty()) {
      if (stop.isPresent()) {
        throw stop.get().exception();
      }
      return List.of();
    }
    if (rows.getFirst().body().isPresent()) {
      return takeWithBodies(max);
    }
    List<Delivery> found = rows.getFirst().isRetry() ? List.of() : page(Math.min(max, rows.size()));
    return found.isEmpty() ? oneByOne(max) : found;
  }

  private List<Delivery> takeWithBodies(long max) {
    List<Delivery> taken = new ArrayList<>();
    while (!rows.isEmpty() && rows.getFirst().body().isPresent() && taken.size() < max) {
      Row row = takeRow();
      taken.add(row.with(row.body().orElseThrow()));
    }
    return taken;
  }

  private Row takeRow() {
    Row row = rows.removeFirst();
    heldBytes -= row.body().map(body -> body.length).orElse(0);
    return row;
  }

  private List<Delivery> takeMessages(long max) {
    List<Delivery> taken = new ArrayList<>();
    while (!messages.isEmpty() && taken.size() < max) {
      heldBytes -= messages.getFirst().bytes().length;
      taken.add(messages.removeFirst());
    }
    return taken;
  }

  @Override
  public Optional<Gap> pendingGap() {
    return rows.isEmpty() && messages.isEmpty() ? pendingGap : Optional.empty();
  }

  @Override
  public long passedThrough() {
    return rows.isEmpty() && messages.isEmpty() && pendingGap.isEmpty() && !hasPassedGap
        ? passedThrough
        : 0;
  }

  private boolean hasRoom(int maxEvents) {
    return stop.isEmpty() && rows.size() + messages.size() < maxEvents && heldBytes < MAX_BYTES;
  }

  @Override
  public void requireOpen() {
    try {
      while (hasRoom(MAX_WINDOW + 1) && lines.ready()) {
        read();
      }
    } catch (IOException broken) {
      throw Refusal.silence("the stream of deliveries broke: " + broken, broken);
    }
  }

  /**
   * Returns the next deliveries by one request; empty if it does not answer with the same ones, as
   * in a gap after a suspension.
   */
  private List<Delivery> page(long max) {
    List<Delivery> found;
    try {
      String path = PageSource.path(rows.getFirst().sequence() - 1, max, 0, withEnvelopes);
      found = retrier.<PageSource.Page>retried(() -> api.page(path)).join().deliveries();
    } catch (CancellationException | CompletionException refused) {
      PeerException refusal = Api.refusal(refused);
      if (refusal.gap().filter(gap -> gap.cause().equals("damaged")).isPresent()) {
        // The node found the damage after it sent the event. A new stream reports the gap.
        throw Refusal.silence(String.valueOf(refusal.getMessage()), refusal);
      }
      return List.of();
    }
    List<Delivery> next = new ArrayList<>();
    for (Delivery each : found) {
      // The page of a shared subscriber also has the deliveries of other workers.
      if (!rows.isEmpty() && rows.getFirst().sequence() == each.sequence()) {
        if (!rows.getFirst().hash().equals(each.hash())) {
          // The node's disk was rolled back after it sent the event.
          break;
        }
        next.add(takeRow().with(each.bytes()));
      }
    }
    return Collections.unmodifiableList(next);
  }

  private List<Delivery> oneByOne(long max) {
    List<CompletableFuture<Delivery>> fetched = new ArrayList<>();
    long bytes = 0;
    do {
      bytes += rows.getFirst().sizeBytes();
      fetched.add(fetch(takeRow()));
    } while (!rows.isEmpty()
        && fetched.size() < Math.min(max, MAX_FETCHES)
        && bytes + rows.getFirst().sizeBytes() <= MAX_BYTES);
    try {
      return fetched.stream().map(CompletableFuture::join).toList();
    } catch (CancellationException | CompletionException failure) {
      throw Api.refusal(failure);
    }
  }

  private CompletableFuture<Delivery> fetch(Row row) {
    return retrier
        .<byte[]>retried(() -> api.get("/api/v1/transactions/" + row.hash()))
        .exceptionally(failure -> {
          PeerException refusal = Api.refusal(failure);
          if (refusal instanceof PeerException.NotFound) {
            return new byte[0];
          }
          throw refusal;
        })
        .thenApply(row::with);
  }

  /** Reads one event or sign of life, and what else has arrived. */
  private void read() throws IOException {
    do {
      String line = lines.readLine();
      heardNanos = System.nanoTime();
      if (line.isEmpty()) {
        dispatch();
      } else if (line.startsWith("event:")) {
        event = line.substring(line.startsWith("event: ") ? 7 : 6);
      } else if (line.startsWith("bytes:")) {
        payload = Optional.of(lines.readPayload(line.substring(6)));
      } else if (line.startsWith("data:")) {
        // The optional blank and the line ends are white space to JSON.
        data.append(line, 5, line.length()).append('\n');
      }
    } while (hasRoom(MAX_ROWS) && lines.ready());
  }

  /** Handles a complete event. It ignores the kinds that later nodes may add. */
  private void dispatch() throws IOException {
    String type = event;
    String json = data.toString();
    event = "";
    data.setLength(0);
    Optional<byte[]> raw = payload;
    payload = Optional.empty();
    if (json.isEmpty()) {
      return;
    }
    if (type.equals("transaction")) {
      Map<?, ?> row = Json.object(json);
      rows.add(
          new Row(
              Json.number(row, "sequence", 0),
              Json.text(row, "hash", ""),
              Json.number(row, "size", 0),
              Gap.of(row.get("gap")),
              Json.text(row, "from", ""),
              Instant.ofEpochMilli(Json.number(row, "receivedAt", 0)),
              Json.flag(row, "retry"),
              Json.number(row, "rewoundAt", 0),
              // Beyond the limit, the events are still read, in order to see the stream's end.
              raw.filter(body -> heldBytes + body.length < MAX_BYTES)));
      heldBytes += rows.getLast().body().map(body -> body.length).orElse(0);
      if (rows.getLast().gap().isPresent()) {
        pendingGap = Optional.empty();
      }
    } else if (type.equals("message") || type.equals("block")) {
      Map<?, ?> first = Json.object(json);
      byte[] bytes = raw.orElseThrow(() -> new IOException("a message lacks its payload"));
      long rewoundAt = Json.number(first, "rewoundAt", 0);
      for (Message message :
          type.equals("block")
              ? MessageBlock.parse(first, bytes)
              : List.of(Message.of(first, bytes))) {
        add(message, rewoundAt);
      }
    } else if (type.equals("withheld")) {
      onWithheld(Json.object(json));
    } else if (type.equals("gap")) {
      pendingGap = Gap.of(Json.object(json));
    } else if (LAST_EVENTS.contains(type)) {
      Refusal refusal = Refusal.parse(500, json, -1);
      if (refusal.status() == 401) {
        // The next connection reads the token again.
        throw new IOException(refusal.detail());
      }
      if (refusal.gap().isEmpty()) {
        throw refusal.exception();
      }
      stop = Optional.of(refusal);
    }
  }

  private void onWithheld(Map<?, ?> notice) {
    passedThrough = Json.number(notice, "position", 0);
    hasPassedGap |= notice.containsKey("gap") || notice.containsKey("missing");
    String reason = Json.text(notice, "withheld", "");
    LOG.log(
        reason.equals("expired") ? Level.DEBUG : Level.WARNING,
        "the node has withheld the message {0}: {1}",
        Json.text(notice, "id", ""),
        reason);
  }

  private void add(Message message, long rewoundAt) {
    passedThrough = 0;
    hasPassedGap = false;
    messages.add(Delivery.of(message).withRewoundAt(rewoundAt));
    heldBytes += message.bytes().length;
    if (message.gap().isPresent()) {
      pendingGap = Optional.empty();
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      stream.close();
    } catch (IOException broken) {
      // Nothing is left to close.
      return;
    }
  }
}
