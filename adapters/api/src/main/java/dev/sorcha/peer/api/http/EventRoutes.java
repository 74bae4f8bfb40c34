package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.EventJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.reading.SearchTerm;
import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.model.PeerNames;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Routes of the event log: pages of past events, and new ones as server-sent events. */
public final class EventRoutes {
  private static final int DEFAULT_LIMIT = 100;
  static final int MAX = 1_000;
  private static final int BATCH = 100;

  /** Most rows searched for one page of matching events. */
  private static final int MAX_LOOKED_AT = 10_000;

  /** Subjects of events. */
  public static final List<String> KINDS =
      List.of(
          "connected",
          "disconnected",
          "transaction",
          "discovery",
          "error",
          "state",
          "health",
          "action");

  public static final List<String> SEVERITIES = List.of("info", "warning", "critical");

  private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.US_ASCII);

  private final NodeMonitor monitor;
  private final OpenStreams streams;
  private final Duration heartbeat;

  EventRoutes(Services services, OpenStreams streams, Duration heartbeat) {
    this.monitor = services.monitor();
    this.streams = streams;
    this.heartbeat = heartbeat;
  }

  /** Filter for events; empty values match all. */
  private record Wanted(
      String kind, String severity, String minSeverity, String code, String without)
      implements Predicate<LoggedEvent> {

    static Wanted of(Context ctx) {
      return new Wanted(
          oneOf(KINDS, "kind", word(ctx, "kind")),
          oneOf(SEVERITIES, "severity", word(ctx, "severity")),
          oneOf(SEVERITIES, "minSeverity", word(ctx, "minSeverity")),
          word(ctx, "code"),
          word(ctx, "without"));
    }

    private static String oneOf(List<String> known, String name, String word) {
      if (!word.isEmpty() && !known.contains(word)) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER,
            name + ": " + word + " (expected: one of " + String.join(", ", known) + ")");
      }
      return word;
    }

    private static String word(Context ctx, String name) {
      String text = Objects.requireNonNullElse(ctx.queryParam(name), "");
      if (!text.matches("[a-z.-]{0,40}")) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER, name + " (expected: at most 40 of a-z, '.' and '-')");
      }
      return text;
    }

    @Override
    public boolean test(LoggedEvent event) {
      return (kind.isEmpty() || kind.equals(event.kind()))
          && (severity.isEmpty() || severity.equals(event.severity()))
          && SEVERITIES.indexOf(event.severity()) >= SEVERITIES.indexOf(minSeverity)
          && (code.isEmpty() || code.equals(event.code()))
          && !without.equals(event.code());
    }
  }

  /** Returns events after a sequence, or the newest ones, optionally before a sequence. */
  void list(Context ctx) {
    PeerNames names = monitor.names();
    Predicate<LoggedEvent> wanted = Wanted.of(ctx).and(mentioning(ctx, names));
    int limit = limit(ctx.queryParam("limit"));
    String after = ctx.queryParam("after");
    String before = ctx.queryParam("before");
    long newest = monitor.events().last();
    EventJson.Page page =
        after == null
            ? newest(wanted, before == null ? Long.MAX_VALUE : cursor("before", before), limit)
            : following(wanted, cursor("after", after), limit);
    List<LoggedEvent> events = page.events().stream().map(event -> event.named(names)).toList();
    HttpListener.json(
        ctx,
        200,
        new EventJson.Page(EventJson.SCHEMA, events, page.last(), Math.max(newest, page.last())));
  }

  /** Searches what a person sees of an event, which includes its sentence and its peer's name. */
  private static Predicate<LoggedEvent> mentioning(Context ctx, PeerNames names) {
    Parameter.requireDecodable(ctx);
    String text = ctx.queryParam("q");
    if (text == null) {
      return _ -> true;
    }
    SearchTerm term = new SearchTerm(text);
    return stored -> {
      LoggedEvent event = stored.named(names);
      return term.isIn(String.join(" ", event.code(), event.kind(), event.text()))
          || event.fields().values().stream().anyMatch(term::isIn);
    };
  }

  private EventJson.Page following(Predicate<LoggedEvent> wanted, long after, int limit) {
    List<LoggedEvent> rows = monitor.events().after(after, MAX_LOOKED_AT);
    List<LoggedEvent> found = rows.stream().filter(wanted).limit(limit).toList();
    long last =
        found.size() == limit
            ? found.getLast().sequence()
            : rows.isEmpty() ? after : rows.getLast().sequence();
    return new EventJson.Page(EventJson.SCHEMA, found, last, last);
  }

  private EventJson.Page newest(Predicate<LoggedEvent> wanted, long before, int limit) {
    List<LoggedEvent> found = new ArrayList<>();
    long end = before;
    for (int read = 0; read < MAX_LOOKED_AT && found.size() < limit; read += MAX) {
      List<LoggedEvent> rows = monitor.events().before(end, MAX);
      if (rows.isEmpty()) {
        break;
      }
      found.addAll(0, rows.stream().filter(wanted).toList());
      end = rows.getFirst().sequence();
    }
    found = found.subList(Math.max(0, found.size() - limit), found.size());
    long last = found.isEmpty() ? 0 : found.getLast().sequence();
    return new EventJson.Page(EventJson.SCHEMA, found, last, last);
  }

  public void stream(Context ctx) {
    Wanted wanted = Wanted.of(ctx);
    // The header of a reconnecting client overrides its original parameter. Without either, the
    // stream starts with new events.
    String text = ctx.header("Last-Event-ID");
    text = text == null ? ctx.queryParam("after") : text;
    long after =
        text == null
            ? monitor.events().last()
            : Math.min(cursor("after", text), monitor.events().last());
    HttpStreams.run(ctx, streams, () -> write(ctx, wanted, after));
  }

  private void write(Context ctx, Wanted wanted, long after) throws InterruptedException {
    if (HttpListener.stream(ctx, HttpListener.EVENTS_TYPE)) {
      return;
    }
    long cursor = after;
    try {
      OutputStream out = ctx.res().getOutputStream();
      out.write(HEARTBEAT);
      ctx.res().flushBuffer();
      while (!streams.closing()) {
        if (!monitor.events().awaitAfter(cursor, heartbeat)) {
          out.write(HEARTBEAT);
          out.flush();
          continue;
        }
        PeerNames names = monitor.names();
        for (LoggedEvent event : monitor.events().after(cursor, BATCH)) {
          cursor = event.sequence();
          if (wanted.test(event)) {
            out.write(
                ("id: " + cursor + "\nevent: event\ndata: ").getBytes(StandardCharsets.UTF_8));
            out.write(ApiJson.bytes(event.named(names)));
            out.write("\n\n".getBytes(StandardCharsets.US_ASCII));
          }
        }
        out.flush();
      }
    } catch (IOException gone) {
      // The reader disconnected or stalled. It knows its last event and can resume there.
      return;
    }
  }

  private static int limit(@Nullable String text) {
    if (text == null) {
      return DEFAULT_LIMIT;
    }
    long limit = cursor("limit", text);
    if (limit < 1 || limit > MAX) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "limit: " + limit + " (expected: 1.." + MAX + ")");
    }
    return (int) limit;
  }

  private static long cursor(String name, String text) {
    if (text.matches("[0-9]{1,18}")) {
      return Long.parseLong(text);
    }
    throw new ApiException(
        ErrorCode.BAD_CURSOR, name + " (expected: a whole number from 0, of at most 18 digits)");
  }
}
