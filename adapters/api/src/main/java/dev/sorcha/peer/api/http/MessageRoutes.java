package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.HashPrefix;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.GapWatch;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.MessageSearch;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.SearchTerm;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.topics.index.MessageSelection;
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
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;

/** The routes that read the messages of topics. */
final class MessageRoutes {

  private static final int MAX_PAGE_ATTEMPTS = 16;
  private static final int DEFAULT_LIMIT = 100;

  /** A page ends with the message that reaches this size. */
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private static final Duration SEARCH_STEP = Duration.ofSeconds(2);

  private final MessageReader reader;
  private final MessageSearch search;
  private final Subscriptions subscriptions;
  private final StoredSubscribers subscribers;

  private final OpenStreams streams;
  private final Duration heartbeat;

  MessageRoutes(Services services, OpenStreams streams, Duration heartbeat) {
    this.reader = services.messages();
    this.search = new MessageSearch(reader, SEARCH_STEP);
    this.subscriptions = services.subscriptions();
    this.subscribers = services.subscribers();

    this.streams = streams;
    this.heartbeat = heartbeat;
  }

  /** Returns the messages that are there, by default from the oldest. */
  void page(Context ctx) throws IOException {
    if (ctx.queryParam("subscriber") != null) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "subscriber: it needs a stream; use /messages/stream");
    }
    MessageSelection selection =
        ctx.queryParam("prefix") == null ? selection(ctx, Optional.empty()) : searched(ctx);
    MessageQuery query = query(ctx, selection, Optional.empty(), new StartPoint.After(0, ""));
    int usual = query.start() instanceof StartPoint.Last(int count) ? count : DEFAULT_LIMIT;
    int limit = Parameter.number(ctx, "limit", usual, 1, StartPoint.Last.MAX);
    boolean hasCursor = query.start() instanceof StartPoint.After(long after, _) && after > 0;
    for (int attempt = 1; ; attempt++) {
      try {
        writePage(ctx, query, limit);
        return;
      } catch (ApiException refused) {
        // The oldest message can be pruned between its selection and the read of its bytes.
        boolean isPruned = refused.gap().filter(it -> it.cause() == Gap.Cause.PRUNED).isPresent();
        if (hasCursor || !isPruned || attempt == MAX_PAGE_ATTEMPTS) {
          throw refused;
        }
      }
    }
  }

  /** A gap is thrown before anything is written. */
  private void writePage(Context ctx, MessageQuery query, int limit) throws IOException {
    MessageReader.Reading reading =
        subscriptions.read(ApiAuthorizer.callerOf(ctx).shareOwner(), reader, query);
    try (Feed feed = reading.feed();
        MessageOpener opener = reader.opener()) {
      Optional<HashPrefix> prefix = StartParameters.prefix(ctx);
      Page page =
          prefix.isPresent()
              ? new Page(
                  open(reader.find(query.selection(), prefix.get(), limit), opener),
                  Optional.empty())
              : read(feed, opener, limit);
      List<OpenedMessage> messages = page.messages();
      long next =
          messages.isEmpty() ? reading.cursor().orElse(0) : messages.getLast().row().sequence();
      ctx.contentType(ApiJson.TYPE);
      OutputStream out = ctx.res().getOutputStream();
      out.write(ascii("{\"schema\":\"" + TopicJson.Page.SCHEMA + "\",\"messages\":["));
      writeList(ctx, out, messages.stream().filter(it -> it.withheld().isEmpty()).toList());
      List<OpenedMessage> notices =
          messages.stream().filter(it -> it.withheld().isPresent()).toList();
      if (!notices.isEmpty()) {
        out.write(ascii("],\"withheld\":["));
        writeList(ctx, out, notices);
      }
      out.write(ascii("],\"next\":" + next));

      out.write(ascii(page.gap().map(it -> ",\"gap\":" + GapJson.of(it).text()).orElse("") + "}"));
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  private static void writeList(Context ctx, OutputStream out, List<OpenedMessage> messages)
      throws IOException {
    for (int i = 0; i < messages.size(); i++) {
      out.write(ascii(i == 0 ? "" : ","));
      OpenedMessage message = messages.get(i);
      writeOrDisconnect(ctx, () -> TopicJson.Message.write(message, out));
    }
  }

  /** Finds messages by their ID, their envelope or their content. */
  void search(Context ctx) {
    Parameter.requireDecodable(ctx);
    MessageSelection selection = searched(ctx);
    ApiAuthorizer.callerOf(ctx).requireRead(selection.topics());
    SearchTerm term = new SearchTerm(Objects.requireNonNullElse(ctx.queryParam("q"), ""));
    long before =
        Optional.ofNullable(ctx.queryParam("before"))
            .map(text -> HttpDeliveries.cursor("before", text))
            .orElse(Long.MAX_VALUE);
    int limit = Parameter.number(ctx, "limit", DEFAULT_LIMIT, 1, StartPoint.Last.MAX);
    try {
      var step =
          search.step(
              ApiAuthorizer.callerOf(ctx).shareOwner(),
              selection,
              term,
              before,
              limit,
              PreviewJson.MessagePreview::of);
      HttpListener.json(ctx, 200, PreviewJson.MessageMatches.of(step));
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  /** Someone with only an ID does not know its topic, so the default is all that they may read. */
  private MessageSelection searched(Context ctx) {
    MessageSelection asked = selection(ctx, Optional.empty());
    if (ctx.queryParam("topics") != null) {
      return asked;
    }
    return MessageQuery.select(
        ApiAuthorizer.callerOf(ctx).readablePatterns(), asked.withStrangers());
  }

  /** Leaves out the messages whose bytes are gone. */
  private static List<OpenedMessage> open(List<Delivered> rows, MessageOpener opener) {
    List<OpenedMessage> messages = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < rows.size() && bytes < MAX_PAGE_BYTES; i++) {
      Optional<OpenedMessage> message = opener.open(rows.get(i), 0);
      message.ifPresent(messages::add);
      bytes += message.map(it -> it.content().sizeBytes()).orElse(0);
    }
    return messages;
  }

  /** Some messages, and the gap that follows the last one. */
  private record Page(List<OpenedMessage> messages, Optional<Gap> gap) {}

  private static Page read(Feed feed, MessageOpener opener, int limit) throws InterruptedException {
    List<OpenedMessage> messages = new ArrayList<>();
    long bytes = 0;
    try {
      for (var rows = feed.next(Duration.ZERO); !rows.isEmpty(); rows = feed.next(Duration.ZERO)) {
        opener.readAhead(rows);
        for (Delivered row : rows) {
          OpenedMessage message = opener.next(feed, row).orElseThrow();
          messages.add(message);
          bytes += message.content().sizeBytes();
          if (messages.size() == limit || bytes >= MAX_PAGE_BYTES) {
            return new Page(messages, Optional.empty());
          }
        }
      }
      return new Page(messages, feed.pendingGap());
    } catch (ApiException gap) {
      // The messages before a gap belong to the reader. Its next request gets the error.
      if (messages.isEmpty()) {
        throw gap;
      }
      return new Page(messages, Optional.empty());
    }
  }

  /** Streams messages as server-sent events, whose IDs are their positions. */
  void stream(Context ctx) {
    Optional<String> subscriber = Optional.ofNullable(ctx.queryParam("subscriber"));
    subscriber.ifPresent(name -> ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name));
    MessageQuery query =
        query(
            ctx, selection(ctx, subscriber), subscriber, StartPoint.usual(subscriber.isPresent()));
    boolean wantsGaps = Parameter.flag(ctx, "gaps");
    MessageEvents.Form form = MessageEvents.Form.of(ctx);
    String type = form.isRaw() ? HttpListener.BYTES_TYPE : HttpListener.EVENTS_TYPE;
    if (HttpListener.isHead(ctx)) {
      // It must not end the subscriber's current stream.
      HttpListener.stream(ctx, type);
      return;
    }
    HttpStreams.run(
        ctx,
        streams,
        () -> {
          MessageReader.Reading reading =
              subscriptions.read(ApiAuthorizer.callerOf(ctx).shareOwner(), reader, query);
          try (Feed feed = reading.feed()) {
            HttpListener.stream(ctx, type);
            write(ctx, form, feed, new GapWatch(feed, wantsGaps), reading.cursor());
          }
        });
  }

  private void write(
      Context ctx, MessageEvents.Form form, Feed feed, GapWatch gaps, OptionalLong cursor)
      throws InterruptedException {
    try {
      OutputStream out = ctx.res().getOutputStream();
      if (cursor.isPresent()) {
        HttpDeliveries.writeCursor(out, cursor.getAsLong());
      }
      out.write(HttpDeliveries.HEARTBEAT);
      ctx.res().flushBuffer();
      while (!streams.closing()) {
        writeBatch(ctx, form, out, feed, gaps.next(heartbeat));
        HttpDeliveries.writeGap(out, gaps);
      }
    } catch (ApiException refused) {
      HttpDeliveries.end(ctx, refused);
    } catch (IOException gone) {
      // The reader knows its last event and can resume there.
      return;
    }
  }

  private void writeBatch(
      Context ctx, MessageEvents.Form form, OutputStream out, Feed feed, List<Delivered> rows)
      throws IOException {
    boolean isSilent = true;
    // If a row ends the stream, closing the events still writes the messages before it.
    try (MessageOpener opener = reader.opener();
        MessageEvents events = new MessageEvents(form, out)) {
      opener.readAhead(rows);
      for (Delivered row : rows) {
        Optional<OpenedMessage> message = opener.next(feed, row);
        if (message.isPresent()) {
          writeOrDisconnect(ctx, () -> events.write(message.get()));
          feed.written(row);
          isSilent = false;
        }
      }
    }
    if (isSilent) {
      out.write(HttpDeliveries.HEARTBEAT);
    }
    out.flush();
  }

  interface Write {
    void run() throws IOException;
  }

  /**
   * Breaks the connection if the bytes are lost in the middle, because an error would look like the
   * rest of the message. The reader's next request gets the reason.
   */
  static void writeOrDisconnect(Context ctx, Write message) throws IOException {
    try {
      message.run();
    } catch (ApiException lost) {
      ServletContextRequest.getServletContextRequest(ctx.req())
          .getConnectionMetaData()
          .getConnection()
          .getEndPoint()
          .close(lost);
      throw new IOException(lost);
    }
  }

  /** A known subscriber need not repeat its topics. */
  private MessageSelection selection(Context ctx, Optional<String> subscriber) {
    if (ctx.queryParam("topic") != null) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "topic: unknown parameter (expected: topics)");
    }
    return subscriber
        .filter(_ -> ctx.queryParam("topics") == null)
        .flatMap(subscribers::find)
        .filter(Subscriber::readsTopics)
        .map(known -> MessageSelection.parse(known.topics()))
        .orElseGet(
            () -> MessageQuery.select(Parameter.topics(ctx), Parameter.flag(ctx, "strangers")));
  }

  private MessageQuery query(
      Context ctx, MessageSelection selection, Optional<String> subscriber, StartPoint usual) {
    ApiAuthorizer.callerOf(ctx).requireRead(selection.topics());
    // The header of a reconnecting client overrides its original parameters.
    String lastEvent = subscriber.isEmpty() ? ctx.header("Last-Event-ID") : null;
    return new MessageQuery(
        selection,
        lastEvent == null
            ? StartParameters.parse(ctx, "afterId").orElse(usual)
            : new StartPoint.After(HttpDeliveries.cursor("Last-Event-ID", lastEvent), ""),
        subscriber,
        Parameter.flag(ctx, "shared") ? Optional.of(HttpDeliveries.terms(ctx)) : Optional.empty(),
        StartParameters.window(ctx),
        StartParameters.gate(ctx));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
