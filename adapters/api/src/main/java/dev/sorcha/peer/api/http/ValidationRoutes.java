package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.ValidationJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.api.service.validation.Validation.Invalid;
import dev.sorcha.peer.api.service.validation.Validation.Unjudged;
import dev.sorcha.peer.api.service.validation.Validation.Verdict;
import dev.sorcha.peer.api.service.validation.Validators;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import io.javalin.http.Context;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Routes for validators, and for the transactions that they have rejected. The waiting transactions
 * leave in a binary form, without the bytes of those above 1 MiB:
 *
 * <pre>
 *   { source: 1 byte, hash: 32 bytes, length: 4 bytes, bytes }…
 * </pre>
 */
final class ValidationRoutes {

  private static final int DEFAULT_BATCH = 256;
  private static final int DEFAULT_ROWS = 100;
  private static final int MAX_REQUEST_BYTES = 1 << 20;
  private static final int HEAD_BYTES = 1 + TxId.BYTES + Integer.BYTES;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int SUBMITTED = 0;
  private static final int RECEIVED = 1;

  private static final String EXAMPLE =
      "{\"valid\":[\"HASH\"],\"invalid\":[{\"hash\":\"HASH\",\"reason\":\"bad signature\"}]}";

  private final Validators validators;
  private final BodyMemory memory;

  ValidationRoutes(Services services, BodyMemory memory) {
    this.validators = services.validators();
    this.memory = memory;
  }

  void exchange(Context ctx) throws IOException {
    int limit = Parameter.number(ctx, "limit", DEFAULT_BATCH, 0, Validation.MAX_BATCH);
    List<Verdict> verdicts =
        JsonBody.readIfAny(ctx, MAX_REQUEST_BYTES, EXAMPLE, "valid", "invalid", "failed")
            .map(ValidationRoutes::verdictsOf)
            .orElse(List.of());
    write(ctx, validators.exchange(verdicts, limit));
  }

  /** The valid ones come last, so that a contradictory request lets nothing pass. */
  private static List<Verdict> verdictsOf(JsonBody body) {
    List<Verdict> verdicts = new ArrayList<>();
    withReasons(body, "invalid", Verdict::invalid).forEach(verdicts::add);
    withReasons(body, "failed", Verdict::failed).forEach(verdicts::add);
    body.texts("valid").forEach(hash -> verdicts.add(Verdict.valid(Ids.transaction(hash))));
    if (verdicts.size() > Validation.MAX_BATCH) {
      throw new ApiException(
          ErrorCode.TOO_LARGE, "body (expected: <= " + Validation.MAX_BATCH + " verdicts)");
    }
    return verdicts;
  }

  private static Stream<Verdict> withReasons(
      JsonBody body, String member, BiFunction<TxId, String, Verdict> verdict) {
    return body.objects(member, "hash", "reason")
        .map(it ->
            verdict.apply(
                Ids.transaction(JsonBody.required("hash", it.text("hash"))),
                it.text("reason").orElse("")));
  }

  private static void write(Context ctx, List<Unjudged> waiting) throws IOException {
    int size = 0;
    for (Unjudged next : waiting) {
      size += HEAD_BYTES + next.body().map(Transaction::size).orElse(0);
    }
    ctx.contentType(HttpListener.BYTES_TYPE);
    ctx.res().setContentLength(size);
    var out =
        new DataOutputStream(
            new BufferedOutputStream(
                ctx.res().getOutputStream(), Math.clamp(size, 1, BUFFER_BYTES)));
    for (Unjudged next : waiting) {
      out.writeByte(next.isSubmitted() ? SUBMITTED : RECEIVED);
      out.write(next.id().toBytes());
      out.writeInt(next.sizeBytes());
      if (next.body().isPresent()) {
        out.write(next.body().get().bytes());
      }
    }
    out.flush();
  }

  void body(Context ctx) throws IOException {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    String holder = ApiAuthorizer.callerOf(ctx).shareOwner().asValidator().name();
    try (SharedBudget.Lease lease = memory.lease(holder)) {
      memory.reserve(lease, memory.maxBodyBytes());
      byte[] body = validators.body(id);
      ctx.contentType(HttpListener.BYTES_TYPE);
      ctx.res().setContentLength(body.length);
      ctx.res().getOutputStream().write(body);
    }
  }

  void list(Context ctx) {
    int limit = Parameter.number(ctx, "limit", DEFAULT_ROWS, 1, Validation.MAX_INVALID);
    String prefix =
        Objects.requireNonNullElse(ctx.queryParam("prefix"), "").toLowerCase(Locale.ROOT);
    if (!prefix.matches("\\p{XDigit}{0,64}")) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "prefix (expected: up to 64 hex digits)");
    }
    List<Invalid> matching =
        validators.invalid().stream().filter(it -> it.id().hex().startsWith(prefix)).toList();
    Map<String, Long> bySender =
        matching.stream()
            .flatMap(it -> it.sender().stream())
            .collect(Collectors.groupingBy(PeerId::hex, TreeMap::new, Collectors.counting()));
    List<ValidationJson.Invalid> rows =
        matching.stream().limit(limit).map(ValidationJson.Invalid::of).toList();
    HttpListener.json(
        ctx,
        200,
        new ValidationJson.Page(ValidationJson.Page.SCHEMA, matching.size(), bySender, rows));
  }

  void retry(Context ctx) {
    HttpListener.json(
        ctx, 202, new ValidationJson.Retry(ValidationJson.Retry.SCHEMA, validators.retry()));
  }
}
