package dev.sorcha.peer.client;

import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Reads deliveries after a cursor, with their bytes, one page after the other. */
final class PageSource implements NodeCalls.Source {

  /** Transactions in an answer. It also ends at 1 MiB. */
  static final int MAX = 1_024;

  /** The node answers after this time without a delivery. */
  private static final int WAIT_SECONDS = 20;

  private static final int HASH_BYTES = 32;

  /**
   * A response of the node.
   *
   * @param gap what lies before the first delivery, or among the envelopes that were left out
   * @param passedThrough if there are no deliveries, the cursor after those envelopes; otherwise 0
   */
  record Page(List<Delivery> deliveries, Optional<Gap> gap, long passedThrough) {}

  private final Api api;
  private final boolean withEnvelopes;
  private long cursor;
  private String cursorHash;

  /** Whether this reader started at the oldest transaction, and is still among pruned ones. */
  private boolean skipsPruned;

  /** The gap among envelopes that the next delivery reports. */
  private Optional<Gap> carried = Optional.empty();

  private long passedThrough;
  private CompletableFuture<Page> page = new CompletableFuture<>();
  private boolean closed;

  /**
   * @param cursorHash hash of the transaction at the cursor, which the node compares; may be empty
   */
  PageSource(Api api, long cursor, String cursorHash, boolean withEnvelopes) {
    this.withEnvelopes = withEnvelopes;
    this.cursorHash = cursorHash;
    this.api = api;
    this.cursor = cursor;
    this.skipsPruned = cursor == 0;
  }

  @Override
  public List<Delivery> next(long max) {

    CompletableFuture<Page> asked;
    synchronized (this) {
      if (closed) {
        return List.of();
      }
      String history = cursorHash.isEmpty() ? "" : "&afterHash=" + cursorHash;
      String skip = skipsPruned && cursor > 0 ? "&skipPruned=true" : "";
      asked =
          api.page(path(cursor, Math.min(max, MAX), WAIT_SECONDS, withEnvelopes) + history + skip);
      page = asked;
    }
    try {
      return advance(asked.join());
    } catch (CancellationException | CompletionException failure) {
      throw Api.refusal(failure);
    }
  }

  private List<Delivery> advance(Page response) {
    List<Delivery> found = new ArrayList<>(response.deliveries());
    if (found.isEmpty() && response.passedThrough() == 0) {
      return found;
    }
    passedThrough = response.passedThrough();
    cursor = found.isEmpty() ? passedThrough : found.getLast().sequence();
    cursorHash = found.isEmpty() ? "" : found.getLast().hash();
    skipsPruned &= response.gap().filter(gap -> cursor <= gap.through()).isPresent();
    carried =
        carried.map(gap -> response.gap().map(it -> span(gap, it)).orElse(gap)).or(response::gap);
    if (!found.isEmpty() && carried.isPresent()) {
      found.set(0, found.get(0).after(carried));
      carried = Optional.empty();
    }
    return found;
  }

  private static Gap span(Gap earlier, Gap later) {
    return new Gap(earlier.after(), Math.max(earlier.through(), later.through()), earlier.cause());
  }

  @Override
  public long passedThrough() {
    return carried.isEmpty() ? passedThrough : 0;
  }

  static String path(long cursor, long max, int waitSeconds, boolean withEnvelopes) {
    return "/api/v1/transactions/batch?after="
        + cursor
        + "&limit="
        + max
        + (waitSeconds == 0 ? "" : "&wait=" + waitSeconds)
        + (withEnvelopes ? "&envelopes=true" : "");
  }

  /** Reads the node's binary form. A length of -1 says that the bytes were deleted. */
  static Page parse(HttpResponse<byte[]> page) {
    List<Delivery> found = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(page.body());
    byte[] hash = new byte[HASH_BYTES];
    while (rest.hasRemaining()) {
      long sequence = rest.getLong();
      rest.get(hash);
      byte[] bytes = new byte[Math.max(0, rest.getInt())];
      rest.get(bytes);
      found.add(Delivery.of(sequence, HexFormat.of().formatHex(hash), bytes));
    }
    Optional<Gap> gap = page.headers().firstValue("Sorcha-Gap").map(Json::object).flatMap(Gap::of);
    return new Page(found, gap, page.headers().firstValueAsLong("Sorcha-Next").orElse(0));
  }

  @Override
  public synchronized void close() {
    closed = true;
    page.cancel(true);
  }
}
