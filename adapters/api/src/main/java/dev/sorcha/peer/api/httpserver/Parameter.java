package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import io.javalin.http.Context;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Reads and checks the parameters of a query. */
public final class Parameter {

  private static final int MAX_SHOWN = 40;

  private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");

  private static final Pattern STRAY_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

  private Parameter() {}

  /** Refuses a query with a value that the server cannot decode, and would treat as absent. */
  public static void requireDecodable(Context ctx) {
    if (STRAY_PERCENT.matcher(Objects.requireNonNullElse(ctx.queryString(), "")).find()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "the query has a stray '%' (expected: %25 for a percent sign)");
    }
  }

  /**
   * Returns all values of the parameter {@code topics}, separated by commas; by default {@code *}.
   */
  public static String topics(Context ctx) {
    List<String> values = ctx.queryParams("topics");
    return values.isEmpty()
        ? "*"
        : String.join(",", values.stream().filter(it -> !it.isBlank()).distinct().toList());
  }

  /** Returns a parameter that is {@code true} or {@code false}, and false if it is absent. */
  public static boolean flag(Context ctx, String name) {
    String text = ctx.queryParam(name);
    if (text != null && !text.equals("true") && !text.equals("false")) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, name + " (expected: true or false)");
    }
    return "true".equals(text);
  }

  /** Whether to ask the linked peers about a transaction, which is the default. */
  public static boolean asksPeers(Context ctx) {
    return ctx.queryParam("ask") == null || flag(ctx, "ask");
  }

  /**
   * Returns a number of the query.
   *
   * @param absent value if the query does not have it
   * @throws ApiException with BAD_PARAMETER if it is outside the range
   */
  public static int number(Context ctx, String name, int absent, int min, int max) {
    String text = ctx.queryParam(name);
    if (text == null) {
      return absent;
    }
    try {
      int number = Integer.parseInt(text);
      if (min <= number && number <= max) {
        return number;
      }
    } catch (NumberFormatException notANumber) {
      throw bad(name, text, min, max);
    }
    throw bad(name, text, min, max);
  }

  /** Returns a time in Unix milliseconds, if the query has it. */
  public static OptionalLong millis(Context ctx, String name) {
    String text = ctx.queryParam(name);
    if (text == null) {
      return OptionalLong.empty();
    }
    if (!MILLIS.matcher(text).matches()) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, name + " (expected: Unix milliseconds)");
    }
    return OptionalLong.of(Long.parseLong(text));
  }

  /**
   * Reads {@code wait}, {@code copies} and {@code seconds}. Strict means three copies by default.
   */
  public static CopyWait copyWait(Context ctx) {
    if (ctx.queryParam("wait") == null && ctx.queryParam("copies") == null) {
      return CopyWait.NONE;
    }
    String wait = Objects.requireNonNullElse(ctx.queryParam("wait"), "custody");
    if (!wait.equals("custody") && !wait.equals("strict")) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "wait: unknown value (expected: custody or strict)");
    }
    int seconds = number(ctx, "seconds", CopyWait.MAX_SECONDS, 0, CopyWait.MAX_SECONDS);
    return wait.equals("custody") && ctx.queryParam("copies") == null
        ? CopyWait.ofCustody(seconds)
        : CopyWait.ofCopies(number(ctx, "copies", CopyWait.CUSTODY, 2, CopyWait.CUSTODY), seconds);
  }

  private static ApiException bad(String name, String text, int min, int max) {
    String shown = text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text;
    return new ApiException(
        ErrorCode.BAD_PARAMETER, name + ": " + shown + " (expected: " + min + ".." + max + ")");
  }
}
