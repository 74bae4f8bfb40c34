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
final class PageSource implements Transport.Source {

  /** Transactions in an answer. It also ends at 1 MiB. */
  static final int MAX = 1_024;

  /** The node answers after this time without a delivery. */
  private static final int WAIT_SECONDS = 20;

  private static final int HASH_BYTES = 32;

  private final Api api;
  private long cursor;
  private String cursorHash;

  /** Whether this reader started at the oldest transaction, and is still among pruned ones. */
  private boolean skipsPruned;

  private CompletableFuture<List<Delivery>> page = new CompletableFuture<>();
  private boolean closed;

  /**
   * @param cursorHash hash of the transaction at the cursor, which the node compares; may be empty
   */
  PageSource(Api api, long cursor, String cursorHash) {
    this.cursorHash = cursorHash;
    this.api = api;
    this.cursor = cursor;
    this.skipsPruned = cursor == 0;
  }

  @Override
  public List<Delivery> next(long max) {

    CompletableFuture<List<Delivery>> asked;
    synchronized (this) {
      if (closed) {
        return List.of();
      }
      String history = cursorHash.isEmpty() ? "" : "&afterHash=" + cursorHash;
      String skip = skipsPruned && cursor > 0 ? "&skipPruned=true" : "";
      asked = api.page(path(cursor, Math.min(max, MAX), WAIT_SECONDS) + history + skip);
      page = asked;
    }
    try {
      List<Delivery> found = asked.join();
      if (!found.isEmpty()) {
        cursor = found.get(found.size() - 1).sequence();
        cursorHash = found.get(found.size() - 1).hash();
        skipsPruned &= found.get(0).gap().filter(gap -> cursor <= gap.through()).isPresent();
      }
      return found;
    } catch (CancellationException | CompletionException failure) {
      throw Api.refusal(failure);
    }
  }

  static String path(long cursor, long max, int waitSeconds) {
    return "/api/v1/transactions/batch?after="
        + cursor
        + "&limit="
        + max
        + (waitSeconds == 0 ? "" : "&wait=" + waitSeconds);
  }

  /** Reads the node's binary form. A length of -1 says that the bytes were deleted. */
  static List<Delivery> parse(HttpResponse<byte[]> page) {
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
    if (gap.isPresent() && !found.isEmpty()) {
      found.set(0, found.get(0).after(gap));
    }
    return found;
  }

  @Override
  public synchronized void close() {
    closed = true;
    page.cancel(true);
  }
}
