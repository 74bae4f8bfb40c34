package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.BatchBody;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.httpserver.ProblemDetails;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.BatchJson;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.model.TransactionJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.BodyQuota;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryFeed;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.PlainTransactions;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Routes that submit and return many transactions per request, in a binary form without Base64:
 *
 * <pre>
 *   POST  { length: 4 bytes, bytes }…
 *   GET   { sequence: 8 bytes, hash: 32 bytes, length: 4 bytes, bytes }…
 * </pre>
 *
 * <p>Numbers are big-endian. A request or answer has at most {@value #MAX} transactions and 1 MiB.
 * Only an answer with a single larger transaction exceeds that.
 */
final class BatchRoutes {

  /** Most transactions in a request or answer. */
  static final int MAX = BatchBody.MAX;

  /** Largest request. An answer ends before the transaction that would exceed it. */
  static final int MAX_BYTES = BatchBody.MAX_BYTES;

  /**
   * Longest wait for a transaction, in seconds: shorter than the listener's time-out for idle
   * connections.
   */
  static final int MAX_WAIT = 20;

  /** The header of an empty response with the cursor after the envelopes that it has left out. */
  private static final String NEXT_HEADER = "Sorcha-Next";

  private static final String STORED_HEADER = "Sorcha-Stored";

  private static final int LENGTH_BYTES = Integer.BYTES;
  private static final int HEAD_BYTES = Long.BYTES + TxId.BYTES + LENGTH_BYTES;

  /** Length of a transaction whose bytes neither this node nor a linked peer has. */
  private static final int PRUNED = -1;

  private final DeliveryReader reader;
  private final MessageReader messages;
  private final Submitter submitter;
  private final Subscriptions subscriptions;
  private final BodyQuota quota;
  private final OpenStreams streams;

  BatchRoutes(Services services, BodyQuota quota, OpenStreams streams) {
    this.reader = services.reader();
    this.messages = services.messages();
    this.submitter = services.submitter();
    this.subscriptions = services.subscriptions();
    this.quota = quota;
    this.streams = streams;
  }

  /**
   * Submits the transactions of the body and answers after the fsync of all. Each has an outcome of
   * its own: that of a single submission, or its problem. An invalid body submits nothing.
   */
  void submit(Context ctx) throws IOException {
    HttpListener.requirePlain(ctx);
    List<BatchJson.Outcome> outcomes = new ArrayList<>();
    BodyQuota.Reservation memory =
        quota.reserve(ApiAuthorizer.callerOf(ctx).name(), ctx.req().getContentLengthLong());
    try {
      submitter.submitAll(
          BatchBody.read(ctx.req().getInputStream(), ctx.req().getContentLengthLong()),
          ApiAuthorizer.submitterOf(ctx),
          Parameter.copyWait(ctx),
          () -> {
            memory.close();
            sendHead(ctx);
          },
          accepted -> outcomes.add(TransactionJson.Submitted.of(accepted)),
          refused -> outcomes.add(ProblemDetails.of(refused)));
    } finally {
      memory.close();
    }
    HttpListener.json(ctx, 200, outcomes);
  }

  /** Tells the caller that its next batch may follow while this one waits for copies. */
  private static void sendHead(Context ctx) {
    HttpListener.stream(ctx.header(STORED_HEADER, "all"), ApiJson.TYPE);
    try {
      ctx.res().flushBuffer();
    } catch (IOException _) {
      // The caller has left, and writing the body ends the request.
    }
  }

  /**
   * Returns the transactions after a cursor, which may be that of a named subscriber. Without any
   * it waits, then answers with no content.
   */
  void read(Context ctx) throws IOException {
    int limit = Parameter.number(ctx, "limit", MAX, 1, MAX);
    int seconds = Parameter.number(ctx, "wait", 0, 0, MAX_WAIT);
    if (Parameter.flag(ctx, "shared")) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "shared: a worker needs a stream; use /transactions/stream");
    }
    if (HttpListener.isHead(ctx) && ctx.queryParam("subscriber") != null) {
      // A HEAD request must not end the subscriber's current stream.
      ctx.contentType(HttpListener.BYTES_TYPE);
      return;
    }
    boolean withEnvelopes = Parameter.flag(ctx, "envelopes");
    try (Feed all = feed(ctx)) {
      PlainTransactions.Read limited =
          time -> all instanceof DeliveryFeed own ? own.next(time, limit) : all.next(time);
      Feed feed = withEnvelopes ? all : messages.withoutEnvelopes(all, limited);
      PlainTransactions.Read read = withEnvelopes ? limited : feed::next;
      List<Delivered> rows = new ArrayList<>();
      if (seconds == 0 || HttpListener.isHead(ctx)) {
        rows.addAll(available(read));
        if (all instanceof DeliveryFeed own && own.isAwaitingRepair()) {
          // An empty response would say that the reader has everything.
          throw new ApiException(
              ErrorCode.BUSY, "the next transaction is being repaired; try again");
        }
      } else if (!HttpStreams.run(
          ctx, streams, () -> rows.addAll(read.next(Duration.ofSeconds(seconds))))) {
        throw new ApiException(ErrorCode.SHUTTING_DOWN, "the node is shutting down");
      }
      if (rows.isEmpty() && feed.passedThrough() > 0) {
        ctx.header(NEXT_HEADER, Long.toString(feed.passedThrough()));
        feed.pendingGap().ifPresent(gap -> ctx.header(GapJson.HEADER, GapJson.of(gap).text()));
      }
      write(ctx, feed, fitting(rows.subList(0, Math.min(limit, rows.size()))));
    }
  }

  private Feed feed(Context ctx) {
    String after = Objects.requireNonNullElse(ctx.queryParam("after"), "0");
    String name = ctx.queryParam("subscriber");
    long cursor =
        StartParameters.NEWEST.equals(after)
            ? reader.lastSequence()
            : HttpDeliveries.cursor("after", after);
    if (name != null) {
      return subscriptions.resumingIf(
          StartParameters.acceptsLoss(ctx),
          name,
          () ->
              subscriptions.begin(
                  ApiAuthorizer.callerOf(ctx).shareOwner(), name, OptionalLong.of(cursor)));
    }
    Feed feed =
        Parameter.flag(ctx, "skipPruned") ? reader.feedOfStored(cursor) : reader.feed(cursor);
    reader.requireSameHistory(cursor, ctx.queryParam("afterHash"));
    return feed;
  }

  private static List<Delivered> available(PlainTransactions.Read read) {
    try {
      return read.next(Duration.ofNanos(1));
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  /**
   * Returns the first rows that fit into an answer, and at least one. A gap begins a new answer.
   */
  private static List<Delivered> fitting(List<Delivered> rows) {
    long bytes = 0;
    for (int i = 0; i < rows.size(); i++) {
      bytes += HEAD_BYTES + rows.get(i).sizeBytes();
      if ((bytes > MAX_BYTES || rows.get(i).gap().isPresent()) && i > 0) {
        return rows.subList(0, i);
      }
    }
    return rows;
  }

  private void write(Context ctx, Feed feed, List<Delivered> rows) throws IOException {
    ctx.contentType("application/octet-stream");
    if (!rows.isEmpty()) {
      rows.getFirst().gap().ifPresent(gap -> ctx.header(GapJson.HEADER, GapJson.of(gap).text()));
    }
    int written = rows.size();
    if (rows.size() == 1 && rows.getFirst().sizeBytes() > Frame.MAX_WHOLE) {
      writeLarge(ctx, feed, rows.getFirst());
    } else {
      long max = rows.stream().mapToLong(Delivered::sizeBytes).sum();
      try (BodyQuota.Reservation _ = quota.reserve(ApiAuthorizer.callerOf(ctx).name(), max)) {
        written = writeSmall(ctx, feed, rows);
      }
    }
    rows.subList(0, written).forEach(feed::written);
  }

  /** Returns how many rows it wrote: it stops before one whose bytes turn out to be damaged. */
  private int writeSmall(Context ctx, Feed feed, List<Delivered> rows) throws IOException {
    List<Optional<Transaction>> bodies = new ArrayList<>(rows.size());
    int size = 0;
    BodyPrefetcher ahead = new BodyPrefetcher(reader, rows);
    for (int i = 0; i < rows.size(); i++) {
      Optional<Transaction> body = ahead.of(i);
      if (body.isEmpty() && i == 0) {
        feed.requireUndamaged(rows.getFirst());
      } else if (body.isEmpty() && reader.damageOf(rows.get(i)).isPresent()) {
        break;
      }
      feed.sending(rows.get(i));
      size += HEAD_BYTES + body.map(Transaction::size).orElse(0);
      bodies.add(body);
    }
    ctx.res().setContentLength(size);
    OutputStream out = ctx.res().getOutputStream();
    for (int i = 0; i < bodies.size(); i++) {
      Optional<Transaction> body = bodies.get(i);
      out.write(head(rows.get(i), body.map(Transaction::size).orElse(PRUNED)));
      if (body.isPresent()) {
        out.write(body.get().bytes());
      }
    }
    return bodies.size();
  }

  private void writeLarge(Context ctx, Feed feed, Delivered row) throws IOException {
    DeliveryReader.Parts parts;
    try {
      parts = reader.parts(row.id());
    } catch (ApiException pruned) {
      feed.requireUndamaged(row);
      feed.sending(row);
      ctx.result(head(row, PRUNED));
      return;
    }
    feed.sending(row);
    ctx.res().setContentLengthLong(HEAD_BYTES + (long) parts.sizeBytes());
    OutputStream out = ctx.res().getOutputStream();
    out.write(head(row, parts.sizeBytes()));
    for (int index = 0; index < parts.count(); index++) {
      out.write(parts.part().apply(index));
    }
  }

  private static byte[] head(Delivered row, int length) {
    return ByteBuffer.allocate(HEAD_BYTES)
        .putLong(row.sequence())
        .put(row.id().toBytes())
        .putInt(length)
        .array();
  }
}
