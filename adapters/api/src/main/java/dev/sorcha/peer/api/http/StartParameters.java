package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.HashPrefix;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.reading.Window;
import io.javalin.http.Context;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Parses the query parameters that say where a reader begins, and what it accepts. */
final class StartParameters {

  /** The value of {@code after} for a start with the next item. */
  static final String NEWEST = "newest";

  private StartParameters() {}

  /**
   * Returns the start; empty if the request has none.
   *
   * @param idName the parameter with the ID of the item at the cursor
   * @throws ApiException with BAD_PARAMETER or BAD_CURSOR
   */
  static Optional<StartPoint> parse(Context ctx, String idName) {
    if (Stream.of("after", "since", "last", "prefix")
            .filter(name -> ctx.queryParam(name) != null)
            .count()
        > 1) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "after, since, last, prefix (expected: only one)");
    }
    String after = ctx.queryParam("after");
    String since = ctx.queryParam("since");
    int last = Parameter.number(ctx, "last", 0, 1, StartPoint.Last.MAX);
    if (NEWEST.equals(after)) {
      return Optional.of(new StartPoint.Newest());
    }
    if (after != null) {
      String id = Objects.requireNonNullElse(ctx.queryParam(idName), "");
      return Optional.of(new StartPoint.After(HttpDeliveries.cursor("after", after), id));
    }
    if (since != null && !since.matches("\\d{1,18}")) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "since (expected: Unix milliseconds)");
    }
    if (since != null) {
      return Optional.of(new StartPoint.Since(Long.parseLong(since)));
    }
    return last == 0 ? Optional.empty() : Optional.of(new StartPoint.Last(last));
  }

  /** Returns what the reader accepts. */
  static Gate gate(Context ctx) {
    return Gate.parse(ctx.queryParams("accept"), Parameter.flag(ctx, "countExcess"));
  }

  /** Returns the window of an exclusive subscriber. */
  static Window window(Context ctx) {
    return new Window(
        Parameter.number(ctx, "window", Window.MIN, Window.MIN, Window.MAX),
        Parameter.flag(ctx, "autoWindow"));
  }

  /** Whether the node shall resume a subscriber of transactions that is suspended. */
  static boolean acceptsLoss(Context ctx) {
    return gate(ctx).accepts(Gate.Accept.LOSS)
        && ApiAuthorizer.callerOf(ctx).mayResumeTransactions();
  }

  /** Returns the beginning of the hash that a list is asked for. */
  static Optional<HashPrefix> prefix(Context ctx) {
    return Optional.ofNullable(ctx.queryParam("prefix")).map(HashPrefix::new);
  }
}
