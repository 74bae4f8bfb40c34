package dev.sorcha.peer.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.httpserver.ProblemDetails;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.BulkPublication;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.api.service.publishing.PublishedBodies;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.publishing.RequestChain;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The routes that publish messages. */
final class PublishRoutes {

  private static final String HEADER_PREFIX = "sorcha-header-";

  private static final String EXPIRES_AT = "expiresAt";

  /** The JSON of a batch: 1 MiB in Base64, and room for headers. */
  private static final int MAX_JSON_BYTES = 4 << 20;

  private static final String EXAMPLE = "{\"messages\":[{\"text\":\"…\",\"headers\":{}}]}";

  private final Publications publications;
  private final PublishedBodies bodies;
  private final int maxBodyBytes;

  PublishRoutes(Services services, BodyMemory memory) {
    this.publications = services.publications();
    this.bodies = new PublishedBodies(services.submitter(), memory);
    this.maxBodyBytes = memory.maxBodyBytes();
  }

  void one(Context ctx) throws IOException {
    publish(
        ctx,
        maxBodyBytes,
        () -> refuseDeadline(ctx),
        body -> List.of(Publications.content(UnsafeByteOperations.unsafeWrap(body), headers(ctx))));
  }

  /** Publishes a message with a deadline. */
  void expiring(Context ctx) throws IOException {
    publish(
        ctx,
        maxBodyBytes,
        () -> requireDeadline(ctx),
        body ->
            List.of(
                Publications.content(
                    UnsafeByteOperations.unsafeWrap(body),
                    headers(ctx),
                    Optional.of(requireDeadline(ctx)))));
  }

  private static long requireDeadline(Context ctx) {
    if (ctx.queryParams(EXPIRES_AT).size() != 1) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "expiresAt (expected: one deadline in Unix milliseconds)");
    }
    return Parameter.millis(ctx, EXPIRES_AT).orElseThrow();
  }

  /** A caller that relied on the parameter would publish a message that never expires. */
  private static void refuseDeadline(Context ctx) {
    if (ctx.queryParam(EXPIRES_AT) != null) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "expiresAt: not a parameter of this route (expected: POST /topics/{topic}/expiring, or a"
              + " deadline in each message of a batch)");
    }
  }

  void several(Context ctx) throws IOException {
    publish(
        ctx,
        MAX_JSON_BYTES,
        () -> refuseDeadline(ctx),
        body ->
            JsonBody.of(body, EXAMPLE, "messages")
                .objects("messages", "text", "data", "headers", EXPIRES_AT)
                .map(PublishRoutes::content)
                .toList());
  }

  /** Responds with a line after the fsync, and with a second one after a wait for copies. */
  void bulk(Context ctx) throws IOException {
    Grant caller = ApiAuthorizer.callerOf(ctx);
    BulkPublication bulk;
    List<BulkPublication.TopicOutcome> stored;
    Runnable headerCheck =
        () -> {
          refuseKeyHeader(ctx);
          refuseDeadline(ctx);
        };
    try (PublishedBodies.Request request = bodies.open(caller.name())) {
      bulk =
          start(
              caller,
              read(ctx, request, Publications.MAX_BATCH_BYTES, headerCheck),
              Parameter.copyWait(ctx));
      stored = bulk.awaitStored();
    }
    HttpListener.stream(ctx, TopicOperations.BULK_RESULTS.type());
    OutputStream out = ctx.res().getOutputStream();
    writeLine(out, stored);
    if (Parameter.copyWait(ctx).isWanted()) {
      out.flush();
      writeLine(out, bulk.awaitCopies(stored));
    }
  }

  /** A caller that relied on the header would publish everything again with its retry. */
  private static void refuseKeyHeader(Context ctx) {
    if (ctx.header("Idempotency-Key") != null) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "Idempotency-Key: not used on this route (expected: a key for each group in the body)");
    }
  }

  private BulkPublication start(Grant caller, byte[] body, CopyWait wait) {
    BulkPublication bulk = publications.bulk(wait, caller.name());
    for (var topic : BulkBody.parse(body, caller.name()).entrySet()) {
      try {
        caller.requirePublish(topic.getKey());
        bulk.start(topic.getKey(), topic.getValue());
      } catch (ApiException refused) {
        bulk.refuse(topic.getKey(), refused);
      }
    }
    return bulk;
  }

  private static void writeLine(OutputStream out, List<BulkPublication.TopicOutcome> outcomes)
      throws IOException {
    List<TopicJson.BulkEntry> topics = outcomes.stream().map(PublishRoutes::resultOf).toList();
    out.write(ApiJson.bytes(new TopicJson.BulkResult("bulk-published/v1", topics)));
    out.write('\n');
  }

  private static TopicJson.BulkEntry resultOf(BulkPublication.TopicOutcome outcome) {
    return new TopicJson.BulkEntry(
        outcome.runs().stream().map(run -> TopicJson.Published.of(outcome.topic(), run)).toList(),
        outcome.refusal().map(ProblemDetails::of).orElse(null),
        outcome
            .refusal()
            .map(it -> it.code().retryAfterSeconds())
            .filter(it -> it > 0)
            .orElse(null));
  }

  /** Reads the body, unless the headers are reason enough for a refusal. */
  private static byte[] read(
      Context ctx, PublishedBodies.Request request, int maxBytes, Runnable headerCheck)
      throws IOException {
    boolean isSending = ctx.header("Expect") == null;
    try {
      headerCheck.run();
      HttpListener.requirePlain(ctx);
      var _ = Parameter.copyWait(ctx);
      long length = ctx.req().getContentLengthLong();
      PublishedBodies.requireAtMost(length, maxBytes);
      isSending = true;
      return request.read(ctx.req().getInputStream(), length, maxBytes);
    } catch (ApiException refused) {
      if (isSending) {
        TransactionRoutes.drain(ctx.req().getInputStream());
      }
      throw refused;
    }
  }

  private void publish(
      Context ctx, int maxBytes, Runnable queryCheck, Function<byte[], List<MessageContent>> parser)
      throws IOException {
    Grant caller = ApiAuthorizer.callerOf(ctx);
    String topic = ctx.pathParam("topic");
    Runnable headerCheck =
        () -> {
          caller.requirePublish(Publications.requireTopic(topic));
          queryCheck.run();
        };
    try (PublishedBodies.Request request = bodies.open(caller.name())) {
      Started started = start(ctx, parser.apply(read(ctx, request, maxBytes, headerCheck)));
      Publications.Pending pending = started.pending();
      // The body's memory is free before the wait for copies ends.
      var _ = pending.accepted().thenRun(request::close);
      TopicJson.Published published =
          TopicJson.Published.of(topic, pending.outcome().get(), started.isExpired());
      HttpListener.json(ctx, published.already() ? 200 : 202, published);
    }
  }

  /** It holds no messages, because a wait for copies outlasts their memory. */
  private record Started(Publications.Pending pending, boolean isExpired) {}

  private Started start(Context ctx, List<MessageContent> messages) {
    return new Started(
        publications.start(
            ctx.pathParam("topic"),
            messages,
            ApiAuthorizer.callerOf(ctx).name(),
            requestId(ctx),
            Parameter.copyWait(ctx),
            new RequestChain()),
        publications.isAnyExpired(messages));
  }

  /** The standard's form has quotes, which most clients leave out. */
  private static String requestId(Context ctx) {
    List<String> given = Collections.list(ctx.req().getHeaders("Idempotency-Key"));
    if (given.isEmpty()) {
      return "";
    }
    String key = given.getFirst().replaceFirst("^\"(.*)\"$", "$1");
    if (given.size() > 1 || key.isEmpty()) {
      // The caller counts on a key, perhaps from a variable that is not set.
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "Idempotency-Key (expected: one key that is not empty)");
    }
    return key;
  }

  private static Map<String, String> headers(Context ctx) {
    Map<String, String> headers = new HashMap<>();
    for (String field : Collections.list(ctx.req().getHeaderNames())) {
      String lower = field.toLowerCase(Locale.ROOT);
      if (lower.startsWith(HEADER_PREFIX)) {
        List<String> values = Collections.list(ctx.req().getHeaders(field));
        if (values.size() > 1) {
          throw new ApiException(ErrorCode.BAD_PARAMETER, "a Sorcha-Header is given twice");
        }
        headers.put(lower.substring(HEADER_PREFIX.length()), decode(values.getFirst()));
      }
    }
    return headers;
  }

  /** Reads UTF-8, raw or percent-encoded. The server has passed each byte on as a character. */
  private static String decode(String value) {
    try {
      String bytes = URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(StandardCharsets.ISO_8859_1.encode(bytes))
          .toString();
    } catch (IllegalArgumentException | CharacterCodingException malformed) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "Sorcha-Header (expected: UTF-8, with '%' written as %25)");
    }
  }

  private static MessageContent content(JsonBody message) {
    Optional<String> text = message.text("text");
    Optional<String> data = message.text("data");
    if (text.isPresent() == data.isPresent()) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "message (expected: either text or data)");
    }
    if (text.isPresent() && !StandardCharsets.UTF_8.newEncoder().canEncode(text.get())) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "text: it has half a surrogate pair");
    }
    ByteString payload;
    try {
      payload =
          text.map(ByteString::copyFromUtf8)
              .orElseGet(
                  () -> UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(data.get())));
    } catch (IllegalArgumentException malformed) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "data (expected: Base64)");
    }
    return Publications.content(
        payload, message.textsByName("headers"), message.number(EXPIRES_AT));
  }
}
