package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import io.javalin.http.Context;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Route that writes transactions in delivery order as a file for other nodes. The request's virtual
 * thread writes it: a slow reader slows down the reads from the store.
 */
final class ExportRoute {

  /** Rows read at a time. */
  private static final int ROWS = 1_024;

  private static final int BUFFER_BYTES = 256 << 10;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final NodeMonitor monitor;
  private final Admin admin;
  private final DeliveryReader reader;
  private final OpenStreams streams;

  ExportRoute(Services services, OpenStreams streams) {
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.reader = services.reader();
    this.streams = streams;
  }

  /**
   * Sequences of a file.
   *
   * @param after last sequence before it
   * @param through last sequence in it
   */
  record Range(long after, long through) {

    static Range of(Context ctx, DeliveryReader reader) {
      long newest = reader.lastSequence();
      long through = number(ctx, "through", newest);
      long after = number(ctx, "after", 0);
      reader.requireSameHistory(after, ctx.queryParam("afterHash"));
      reader.requireNotSkipped(after);
      return new Range(after, Math.min(through, newest));
    }

    private static long number(Context ctx, String name, long absent) {
      String text = ctx.queryParam(name);
      if (text == null || text.isEmpty()) {
        return absent;
      }
      try {
        long number = Long.parseLong(text);
        if (number >= 0) {
          return number;
        }
      } catch (NumberFormatException notANumber) {
        // The message below shows the text.
      }
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          name
              + ": '"
              + (text.length() > 40 ? text.substring(0, 40) + "..." : text)
              + "' (expected: a sequence, a whole number from 0)");
    }
  }

  void export(Context ctx) {
    write(ctx, Range.of(ctx, reader), 0, 0, row -> true);
  }

  /**
   * Writes the file.
   *
   * @param key0 first half of the key of the sketch that it answers, or 0
   * @param key1 second half of that key, or 0
   * @param wanted selects the transactions
   */
  void write(Context ctx, Range range, long key0, long key1, Predicate<Delivered> wanted) {
    if (HttpListener.stream(ctx, HttpListener.BYTES_TYPE)) {
      return;
    }
    // Read first: later pruning must not go unnoticed. A bundle counts pruned transactions.
    boolean bundle = key0 != 0 || key1 != 0;
    long start = bundle ? range.after() : Math.max(range.after(), reader.completeFrom() - 1);
    FileHead head =
        new FileHead(
            FileHead.Kind.TRANSACTIONS,
            RANDOM.nextLong(),
            monitor.facts().id(),
            admin.network().view().name(),
            key0,
            key1,
            start,
            0);
    HttpStreams.run(
        ctx,
        streams,
        () -> {
          try {
            OutputStream out = new BufferedOutputStream(ctx.res().getOutputStream(), BUFFER_BYTES);
            write(out, head, range, wanted);
            out.flush();
          } catch (IOException gone) {
            // The reader has the file up to here and can resume there.
            return;
          }
        });
  }

  private void write(OutputStream out, FileHead head, Range range, Predicate<Delivered> wanted)
      throws IOException {
    TransactionWriter file = TransactionWriter.begin(out, head);
    boolean bundle = head.isBundle();
    long cursor = range.after();
    long gone = 0;
    while (cursor < range.through() && !streams.closing()) {
      List<Delivered> rows = reader.list(cursor, bundle ? range.through() : 0, ROWS);
      gone += lost(Math.max(cursor, head.start()), rows, range.through());
      gone +=
          write(
              out,
              file,
              rows.stream()
                  .filter(row -> row.sequence() <= range.through())
                  .filter(wanted)
                  .toList());
      cursor = rows.isEmpty() ? range.through() : rows.getLast().sequence();
    }
    if (!streams.closing()) {
      file.end(range.through(), gone);
      file.addStatements(admin.network().statements());
    }
  }

  /** Counts the sequences before and between some rows that damage or a lost log has taken. */
  private long lost(long cursor, List<Delivered> rows, long through) {
    KnownGaps gaps = reader.gaps();
    long lost = 0;
    long previous = cursor;
    for (int i = 0; i < Math.max(1, rows.size()); i++) {
      long next = Math.min(through + 1, rows.isEmpty() ? Long.MAX_VALUE : rows.get(i).sequence());
      lost += gaps.blocking(previous, next).map(gap -> gap.through() - gap.after()).orElse(0L);
      previous = Math.max(previous, next);
    }
    return lost;
  }

  /** Returns the number of rows whose bytes were pruned. */
  private int write(OutputStream out, TransactionWriter file, List<Delivered> rows)
      throws IOException {
    BodyPrefetcher bodies = new BodyPrefetcher(reader, rows);
    int gone = 0;
    for (int i = 0; i < rows.size(); i++) {
      Delivered row = rows.get(i);
      boolean isWritten =
          row.sizeBytes() > Frame.MAX_WHOLE
              ? writeLarge(out, file, row)
              : writeSmall(file, row, bodies.stored(i));
      gone += isWritten ? 0 : 1;
    }
    return gone;
  }

  private static boolean writeSmall(
      TransactionWriter file, Delivered row, Optional<Transaction> body) throws IOException {
    if (body.isPresent()) {
      file.add(row.sequence(), row.receivedAtMillis(), body.get());
    }
    return body.isPresent();
  }

  private boolean writeLarge(OutputStream out, TransactionWriter file, Delivered row)
      throws IOException {
    Optional<Chunk> chunk = reader.chunk(row.id(), 0);
    if (chunk.isEmpty()) {
      return false;
    }
    int size = row.sizeBytes();
    file.begin(row.sequence(), row.receivedAtMillis(), size, row.id());
    for (int index = 0; index < Chunk.countOf(size); index++) {
      // The reader reports a transaction with a missing chunk as damaged, and reads the next one.
      out.write(chunk.map(Chunk::toBytes).orElse(new byte[Chunk.sizeAt(index, size)]));
      chunk =
          index + 1 < Chunk.countOf(size) ? reader.chunk(row.id(), index + 1) : Optional.empty();
    }
    return true;
  }
}
