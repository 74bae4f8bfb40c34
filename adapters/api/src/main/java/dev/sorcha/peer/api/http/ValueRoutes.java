package dev.sorcha.peer.api.http;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.HttpStreams;
import dev.sorcha.peer.api.httpserver.MinRate;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.publishing.PublishedBodies;
import dev.sorcha.peer.api.service.values.SeenTable;
import dev.sorcha.peer.api.service.values.ValueTables;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.values.Entry;
import dev.sorcha.peer.values.KeyRange;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableChanges;
import dev.sorcha.peer.values.Values;
import dev.sorcha.peer.values.Write;
import io.javalin.http.Context;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that write and read tables of values. */
final class ValueRoutes {

  static final int MAX_WAIT_SECONDS = 60;

  static final int MAX_PAGE_KEYS = 1_000;

  private static final int DEFAULT_PAGE_KEYS = 100;

  /** Shorter than the timeouts of most proxies. */
  private static final int DEFAULT_WAIT_SECONDS = 25;

  /** About what the entries of a body with short keys and values take, for each of its bytes. */
  private static final int MEMORY_PER_BODY_BYTE = 8;

  /** By default this lets one large write run at a time, and leaves room for other requests. */
  private static final int MAX_RESERVED_BYTES = 20 << 20;

  private final ValueTables tables;
  private final BodyMemory memory;
  private final OpenStreams watches;

  ValueRoutes(Services services, BodyMemory memory, OpenStreams watches) {
    this.tables = services.tables();
    this.memory = memory;
    this.watches = watches;
  }

  void list(Context ctx) {
    String after = Objects.requireNonNullElse(ctx.queryParam("after"), "");
    var readable = ApiAuthorizer.callerOf(ctx).readableTopics();
    HttpListener.json(ctx, 200, ValueJson.TableList.of(tables, after, readable));
  }

  void replace(Context ctx) throws IOException {
    write(ctx, true);
  }

  void update(Context ctx) throws IOException {
    write(ctx, false);
  }

  void drop(Context ctx) {
    // A request to delete "one key", or a dry run, must not drop the table.
    requireOnly(ctx, List.of("origin"));
    String topic = ctx.pathParam("topic");
    Write.Done done = tables.drop(topic, Optional.ofNullable(ctx.queryParam("origin")));
    HttpListener.json(ctx, 200, ValueJson.Written.of(topic, done));
  }

  private void write(Context ctx, boolean replaces) throws IOException {
    try (SharedBudget.Lease lease = memory.lease(ApiAuthorizer.callerOf(ctx).name())) {
      Write write = receive(ctx, replaces, lease);
      HttpListener.json(ctx, 200, ValueJson.Written.of(write.topic(), tables.write(write)));
    }
  }

  /** Reads the body, unless the headers are reason enough for a refusal. */
  private Write receive(Context ctx, boolean replaces, SharedBudget.Lease lease)
      throws IOException {
    Grant caller = ApiAuthorizer.callerOf(ctx);
    String topic = ctx.pathParam("topic");
    boolean isSending = ctx.header("Expect") == null;
    try {
      caller.requirePublish(Publications.requireTopic(topic));
      tables.requireKept(topic);
      // A misspelt dry run must not replace a table, and neither must a write to "one key".
      requireOnly(ctx, List.of("dryRun"));
      boolean isDryRun = Parameter.flag(ctx, "dryRun");
      if (isDryRun) {
        // Its counts would confirm a guessed value, and leave no trace.
        caller.requireRead(TopicFilter.parse(topic));
      }
      HttpListener.requirePlain(ctx);
      PublishedBodies.requireAtMost(ctx.req().getContentLengthLong(), ValueBody.MAX_BYTES);
      isSending = true;
      ValueBody body = ValueBody.parse(reserved(ctx, lease), replaces);
      return ValueTables.checked(() ->
          new Write(topic, replaces, body.entries(), body.version(), isDryRun, caller.name()));
    } catch (ApiException refused) {
      lease.close();
      if (isSending) {
        TransactionRoutes.drain(ctx.req().getInputStream());
      }
      throw refused;
    }
  }

  private static void requireOnly(Context ctx, List<String> known) {
    Parameter.requireDecodable(ctx);
    for (String name : ctx.queryParamMap().keySet()) {
      if (!known.contains(name) && !name.isEmpty()) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER,
            "%s: unknown parameter (expected: %s)"
                .formatted(TopicPatterns.shown(name), String.join(", ", known)));
      }
    }
  }

  /** Returns the body, once there is memory for its entries. */
  private InputStream reserved(Context ctx, SharedBudget.Lease lease) throws IOException {
    InputStream in = new MinRate(System::nanoTime).of(ctx.req().getInputStream());
    byte[] start = in.readNBytes(BodyMemory.SMALL + 1);
    if (start.length <= BodyMemory.SMALL) {
      return new ByteArrayInputStream(start);
    }
    long length = ctx.req().getContentLengthLong();
    long expected = MEMORY_PER_BODY_BYTE * (length < 0 ? ValueBody.MAX_BYTES : length);
    memory.reserve(lease, Math.min(expected, MAX_RESERVED_BYTES));
    PushbackInputStream whole = new PushbackInputStream(in, start.length);
    whole.unread(start);
    return whole;
  }

  void read(Context ctx) throws IOException {
    Grant caller = ApiAuthorizer.callerOf(ctx);
    String topic = Publications.requireTopic(ctx.pathParam("topic"));
    caller.requireRead(TopicFilter.parse(topic));
    Parameter.requireDecodable(ctx);
    Optional<String> origin = Optional.ofNullable(ctx.queryParam("origin"));
    Optional<String> key = Optional.ofNullable(ctx.queryParam("key"));
    var _ = ValueTables.checked(() -> key.map(Entry::keyOf));
    int seconds = Parameter.number(ctx, "wait", DEFAULT_WAIT_SECONDS, 0, MAX_WAIT_SECONDS);
    boolean wantsChanges = Parameter.flag(ctx, "changes") && key.isEmpty();
    Optional<KeyRange> range = rangeOf(ctx);
    OptionalLong confirmedAt = Parameter.millis(ctx, "confirmedAt");
    Optional<SeenTable> seen =
        Optional.ofNullable(ctx.queryParam("after")).map(it -> new SeenTable(it, confirmedAt));
    if (seen.isPresent() && seconds > 0 && tables.isCurrent(topic, origin, seen.get())) {
      Duration timeout = Duration.ofSeconds(seconds);
      if (!HttpStreams.run(
          ctx, watches, () -> tables.awaitOther(topic, origin, seen.get(), timeout))) {
        throw new ApiException(
            ErrorCode.SHUTTING_DOWN, "the node is shutting down, or the token was revoked");
      }
    }
    Table table = tables.table(topic, origin);
    if (seen.isPresent() && seen.get().matches(Optional.of(table))) {
      ctx.status(304);
      return;
    }
    try (SharedBudget.Lease lease = memory.lease(caller.name())) {
      if (range.isPresent()) {
        sendPage(ctx, table, range.get(), lease);
      } else if (wantsChanges && seen.isPresent()) {
        sendChanges(ctx, table, seen.get(), lease);
      } else {
        send(ctx, load(table, key, lease), null, null, null);
      }
    }
  }

  private static Optional<KeyRange> rangeOf(Context ctx) {
    if (Stream.of("prefix", "from", "limit").allMatch(name -> ctx.queryParam(name) == null)) {
      return Optional.empty();
    }
    if (ctx.queryParam("key") != null || Parameter.flag(ctx, "changes")) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "prefix, from and limit cannot be combined with key or changes");
    }
    int limit = Parameter.number(ctx, "limit", DEFAULT_PAGE_KEYS, 1, MAX_PAGE_KEYS);
    return Optional.of(new KeyRange(keyOrEmpty(ctx, "prefix"), keyOrEmpty(ctx, "from"), limit));
  }

  private static ByteString keyOrEmpty(Context ctx, String name) {
    String text = Objects.requireNonNullElse(ctx.queryParam(name), "");
    return text.isEmpty() ? ByteString.EMPTY : ValueTables.checked(() -> Entry.keyOf(text));
  }

  /** A page ends with the first value that takes it beyond 256 KiB. */
  private void sendPage(Context ctx, Table table, KeyRange range, SharedBudget.Lease lease)
      throws IOException {
    long bytes = table.totals().bytes();
    if (bytes > BodyMemory.SMALL) {
      memory.reserve(lease, Math.min(bytes, 2L * Entry.MAX_VALUE_BYTES));
    }
    KeyRange.Page page = tables.read(table, range);
    send(ctx, page.content(), null, null, page.next().orElse(null));
  }

  /** Sends the whole table if the changes are forgotten, or if they are large and exceed it. */
  private void sendChanges(Context ctx, Table table, SeenTable seen, SharedBudget.Lease lease)
      throws IOException {
    long bytes = table.totals().bytes();
    Optional<TableChanges> changes = tables.readChanges(table, seen, BodyMemory.SMALL);
    if (changes.isEmpty() && bytes > BodyMemory.SMALL) {
      memory.reserve(lease, bytes);
      changes = tables.readChanges(table, seen, bytes);
    }
    if (changes.isPresent()) {
      send(ctx, changes.get().content(), seen.etag(), changes.get().deleted(), null);
    } else {
      send(ctx, tables.read(table, Optional.empty()), null, null, null);
    }
  }

  /** A small value needs no reservation, however large its table is. */
  private Values.Content load(Table table, Optional<String> key, SharedBudget.Lease lease) {
    long bytes = table.totals().bytes();
    if (bytes <= BodyMemory.SMALL) {
      return tables.read(table, key);
    }
    return key.map(_ -> tables.read(table, key))
        .filter(content -> content.json().size() <= BodyMemory.SMALL)
        .orElseGet(() -> {
          memory.reserve(lease, key.isEmpty() ? bytes : Math.min(bytes, Entry.MAX_VALUE_BYTES));
          return tables.read(table, key);
        });
  }

  private void send(
      Context ctx,
      Values.Content content,
      @Nullable String base,
      @Nullable List<String> deleted,
      @Nullable String next)
      throws IOException {
    Table table = content.table();
    byte[] head =
        ValueJson.Content.head(
            ValueJson.TableRow.of(table, tables), table.etag(), base, deleted, next);
    ctx.contentType(ApiJson.TYPE);
    ctx.res().setContentLengthLong(head.length + content.json().size() + 1L);
    OutputStream out = new MinRate(System::nanoTime).of(ctx.res().getOutputStream());
    MessageRoutes.writeOrDisconnect(
        ctx,
        () -> {
          out.write(head);
          content.json().newInput().transferTo(out);
          out.write('}');
        });
  }
}
