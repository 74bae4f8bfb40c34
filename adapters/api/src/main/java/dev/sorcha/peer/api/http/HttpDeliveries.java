package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.httpserver.ProblemDetails;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.GapWatch;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.model.Transaction;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Streams deliveries after a cursor as server-sent events. The ID of an event is its sequence, so a
 * reconnecting client resumes at its last event.
 *
 * <p>The request's virtual thread writes the stream. A stalled reader blocks the writes and thereby
 * the reads from the store, so it costs the memory of one batch.
 */
final class HttpDeliveries {

  static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.US_ASCII);
  static final byte[] END_OF_EVENT = "\n\n".getBytes(StandardCharsets.US_ASCII);

  /** A slow reader's whole window of such bodies fits into the buffers of its connection. */
  private static final int MAX_RAW_BYTES = 4 << 10;

  private final DeliveryReader reader;
  private final Subscriptions subscriptions;
  private final Services services;
  private final OpenStreams streams;
  private final Duration heartbeat;

  HttpDeliveries(Services services, OpenStreams streams, Duration heartbeat) {
    this.reader = services.reader();
    this.subscriptions = services.subscriptions();
    this.services = services;
    this.streams = streams;
    this.heartbeat = heartbeat;
  }

  void open(Context ctx) {
    if (HttpListener.isHead(ctx) && ctx.queryParam("subscriber") != null) {
      // A HEAD request must not open the stream: that would end the subscriber's current one.
      HttpListener.stream(ctx, HttpListener.EVENTS_TYPE);
      return;
    }
    HttpStreams.run(
        ctx,
        streams,
        () -> {
          int bodyBytes = DeliveryRows.bodyBytes(ctx);
          boolean wantsGaps = Parameter.flag(ctx, "gaps");
          StartPoint start = start(ctx);
          long cursor = reader.cursorOf(start);
          boolean withEnvelopes = Parameter.flag(ctx, "envelopes");
          try (Feed feed =
              services.messages().transactions(feed(ctx, start, cursor), withEnvelopes)) {
            boolean isChosenByNode = !isNamed(ctx) && !(start instanceof StartPoint.After);
            write(
                ctx,
                feed,
                new GapWatch(feed, wantsGaps),
                isChosenByNode ? OptionalLong.of(cursor) : OptionalLong.empty(),
                bodyBytes);
          }
        });
  }

  private static boolean isNamed(Context ctx) {
    return ctx.queryParam("subscriber") != null || Parameter.flag(ctx, "shared");
  }

  /**
   * The header of a reconnecting client overrides its original parameters. A subscriber may have
   * seen events without processing them, so for it only the stored cursor counts.
   */
  private static StartPoint start(Context ctx) {
    String lastEvent = isNamed(ctx) ? null : ctx.header("Last-Event-ID");
    return lastEvent == null
        ? StartParameters.parse(ctx, "afterHash").orElse(StartPoint.usual(isNamed(ctx)))
        : new StartPoint.After(cursor("Last-Event-ID", lastEvent), "");
  }

  private Feed feed(Context ctx, StartPoint start, long cursor) {
    if (!isNamed(ctx)) {
      return start instanceof StartPoint.After after
          ? reader.feed(cursor, after.id())
          : reader.feedOfStored(cursor);
    }
    String name = Objects.requireNonNullElse(ctx.queryParam("subscriber"), "");
    ShareOwner caller = ApiAuthorizer.callerOf(ctx).shareOwner();
    return subscriptions.resumingIf(
        StartParameters.acceptsLoss(ctx),
        name,
        () ->
            Parameter.flag(ctx, "shared")
                ? subscriptions.join(caller, name, OptionalLong.of(cursor), terms(ctx))
                : subscriptions.begin(
                    caller, name, OptionalLong.of(cursor), StartParameters.window(ctx)));
  }

  static SharingTerms terms(Context ctx) {
    return new SharingTerms(
        Parameter.number(ctx, "prefetch", SharingTerms.PREFETCH, 1, SharingTerms.MAX_PREFETCH),
        Duration.ofSeconds(
            Parameter.number(
                ctx, "ackSeconds", SharingTerms.ACK_SECONDS, 1, SharingTerms.MAX_ACK_SECONDS)));
  }

  /**
   * Parses the cursor in the parameter or header with this name.
   *
   * @throws ApiException with BAD_CURSOR
   */
  static long cursor(String name, String text) {
    try {
      long cursor = Long.parseLong(text);
      if (cursor >= 0) {
        return cursor;
      }
    } catch (NumberFormatException notANumber) {
      throw badCursor(name, text);
    }
    throw badCursor(name, text);
  }

  private static ApiException badCursor(String name, String text) {
    String shown = text.length() > 40 ? text.substring(0, 40) + "..." : text;
    return new ApiException(
        ErrorCode.BAD_CURSOR, name + ": '" + shown + "' (expected: a whole number from 0)");
  }

  /**
   * @param cursor where the stream begins, if the reader has left that to the node
   */
  private void write(Context ctx, Feed feed, GapWatch gaps, OptionalLong cursor, int bodyBytes)
      throws InterruptedException {
    boolean isRaw = Parameter.flag(ctx, "raw");
    if (HttpListener.stream(ctx, isRaw ? HttpListener.BYTES_TYPE : HttpListener.EVENTS_TYPE)) {
      return;
    }
    try {
      OutputStream out = ctx.res().getOutputStream();
      if (cursor.isPresent()) {
        writeCursor(out, cursor.getAsLong());
      }
      // Some proxies forward the headers only with the first bytes of the body.
      out.write(HEARTBEAT);
      ctx.res().flushBuffer();
      while (!streams.closing()) {
        List<Delivered> rows = gaps.next(heartbeat);
        DeliveryRows json = new DeliveryRows(services, rows, bodyBytes);
        writeBatch(
            out,
            feed,
            rows,
            index -> checked(json, index, feed, rows.get(index)),
            isRaw ? smallBodiesOf(rows) : _ -> Optional.empty());
        writeGap(out, gaps);
        // A new stream from beyond a gap would not report it.
        if (feed.passedThrough() > 0 && feed.pendingGap().isEmpty() && !isNamed(ctx)) {
          writeCursor(out, feed.passedThrough());
          out.flush();
        }
      }
    } catch (ApiException refused) {
      end(ctx, refused);
    } catch (IOException gone) {
      // The reader disconnected or stalled. It knows its last event and can resume there.
      return;
    }
  }

  /** An ID without data is no event, but a client that reconnects sends it back. */
  static void writeCursor(OutputStream out, long cursor) throws IOException {
    out.write(("id: " + cursor + "\n\n").getBytes(StandardCharsets.US_ASCII));
  }

  /** Writes the gap that follows the last rows, if there is a new one. */
  static void writeGap(OutputStream out, GapWatch gaps) throws IOException {
    Optional<GapJson> gap = gaps.take().map(GapJson::of);
    if (gap.isPresent()) {
      out.write(
          ("event: gap\ndata: " + gap.get().text() + "\n\n").getBytes(StandardCharsets.US_ASCII));
      out.flush();
    }
  }

  private static DeliveryJson.Row checked(DeliveryRows all, int index, Feed feed, Delivered row) {
    DeliveryJson.Row json = all.get(index, feed.deliveries(row));
    if (all.lacksBody(json)) {
      feed.requireUndamaged(row);
    }
    return json;
  }

  /** Returns a function that must be called once for each row, in their order. */
  private Function<Delivered, Optional<Transaction>> smallBodiesOf(List<Delivered> rows) {
    Predicate<Delivered> isSmall = row -> row.sizeBytes() <= MAX_RAW_BYTES;
    BodyPrefetcher bodies = new BodyPrefetcher(reader, rows.stream().filter(isSmall).toList());
    AtomicInteger next = new AtomicInteger();
    return row -> isSmall.test(row) ? bodies.stored(next.getAndIncrement()) : Optional.empty();
  }

  static void writeBatch(
      OutputStream out,
      Feed feed,
      List<Delivered> rows,
      IntFunction<DeliveryJson.Row> json,
      Function<Delivered, Optional<Transaction>> rawBodies)
      throws IOException {
    if (rows.isEmpty()) {
      out.write(HEARTBEAT);
    }
    List<Delivered> sent = new ArrayList<>(rows.size());
    for (int index = 0; index < rows.size(); index++) {
      Delivered row = rows.get(index);
      DeliveryJson.Row data = json.apply(index);
      Optional<Transaction> body = rawBodies.apply(row);
      if (!feed.sending(row)) {
        continue;
      }
      sent.add(row);
      out.write(
          ("id: " + row.sequence() + "\nevent: transaction\ndata: ")
              .getBytes(StandardCharsets.US_ASCII));
      out.write(ApiJson.bytes(data));
      if (body.isPresent()) {
        out.write(("\nbytes: " + body.get().size() + "\n").getBytes(StandardCharsets.US_ASCII));
        out.write(body.get().bytes());
      }
      out.write(END_OF_EVENT);
    }
    out.flush();
    sent.forEach(feed::written);
  }

  /**
   * Ends a stream with problem JSON as its last event: the status of the answer has already been
   * sent.
   */
  static void end(Context ctx, ApiException refused) {
    try {
      OutputStream out = ctx.res().getOutputStream();
      String event =
          switch (refused.code()) {
            case SUBSCRIBER_TAKEN -> "taken";
            case NO_SUCH_SUBSCRIBER -> "removed";
            case SUBSCRIBER_MOVED -> "moved";
            default -> "lagged";
          };
      out.write(("event: " + event + "\ndata: ").getBytes(StandardCharsets.US_ASCII));
      out.write(ProblemDetails.bytes(refused));
      out.write(END_OF_EVENT);
      out.flush();
    } catch (IOException gone) {
      return;
    }
  }
}
