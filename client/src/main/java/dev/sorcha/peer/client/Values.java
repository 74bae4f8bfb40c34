package dev.sorcha.peer.client;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The table with the latest values of one origin in one topic. The node needs that topic in its
 * setting {@code Topics.Values}. It is immutable, and any thread may use it.
 *
 * <pre>{@code
 * peer.values("all.prices").replace(Map.of("tea", "250"));
 * peer.values("all.prices", "office").watch(table -> show(table.text("tea")));
 * }</pre>
 *
 * <p>A key has 1 to 1,024 bytes of text without control characters, and a value at most 1 MiB. A
 * write completes when the node has it on disk, and is safe to repeat. Writes that overlap have no
 * order, so wait for one before you begin the next. Writing in the table of a named origin throws
 * an {@link IllegalStateException}.
 */
public final class Values {

  private static final int MAX_KEY_BYTES = 1_024;

  private final PeerClient client;
  private final NodeCalls calls;
  private final Retrier retrier;
  private final String topic;

  /** Empty for the node's own table. */
  private final String origin;

  Values(PeerClient client, NodeCalls calls, Retrier retrier, String topic, String origin) {
    if (!Topic.isName(topic)) {
      throw new IllegalArgumentException(
          "topic: '" + topic + "' (expected: one name such as all.prices)");
    }
    this.client = client;
    this.calls = calls;
    this.retrier = retrier;
    this.topic = topic;
    this.origin = origin;
  }

  /** Replaces all keys with these texts, and makes the node the table's owner. */
  public CompletionStage<ValuesReceipt> replace(Map<String, String> values) {
    return replace(converted(values, Values::encoded), 0);
  }

  /** Does the same with a copy of any bytes. */
  public CompletionStage<ValuesReceipt> replaceBytes(Map<String, byte[]> values) {
    return replace(converted(values, byte[]::clone), 0);
  }

  /**
   * Replaces all keys with those of a table from any node, under a higher version. This ends the
   * pause after a restore. Pass the result of {@link #get()}, and not that of a single key.
   */
  public CompletionStage<ValuesReceipt> resume(ValueTable table) {
    return replace(converted(table.values(), byte[]::clone), table.version());
  }

  private CompletionStage<ValuesReceipt> replace(Map<String, byte[]> values, long knownVersion) {
    requireOwn();
    return retrier.retried(() -> calls.replaceValues(topic, values, knownVersion));
  }

  /**
   * Sets some keys to texts, and deletes those whose value is null.
   *
   * @return fails with {@link PeerException.NotOwner} until {@link #replace} has made the node the
   *     owner
   */
  public CompletionStage<ValuesReceipt> update(Map<String, ? extends @Nullable String> changes) {
    return change(changes, Values::encoded);
  }

  /** Does the same with a copy of any bytes. */
  public CompletionStage<ValuesReceipt> updateBytes(Map<String, byte @Nullable []> changes) {
    return change(changes, byte[]::clone);
  }

  private <T> CompletionStage<ValuesReceipt> change(
      Map<String, ? extends @Nullable T> given, Function<T, byte[]> toBytes) {
    requireOwn();
    Map<String, Optional<byte[]>> changes = new LinkedHashMap<>();
    given.forEach(
        (key, value) -> changes.put(requireKey(key), Optional.<T>ofNullable(value).map(toBytes)));
    return retrier.retried(() -> calls.updateValues(topic, changes));
  }

  /** Returns the whole table; empty if the node does not know it yet. */
  public CompletionStage<Optional<ValueTable>> get() {
    return read("");
  }

  /**
   * Returns the table with only this key, or without values if it lacks the key. The result is
   * empty if the node does not know the table yet.
   */
  public CompletionStage<Optional<ValueTable>> get(String key) {
    return read(requireKey(key));
  }

  private CompletionStage<Optional<ValueTable>> read(String key) {
    return retrier.retried(() ->
        calls
            .readValues(topic, origin, key)
            .thenApply(Optional::of)
            .exceptionally(failure -> {
              PeerException refusal = Api.refusal(failure);
              if (refusal instanceof PeerException.TableUnknown) {
                return Optional.empty();
              }
              throw refusal;
            }));
  }

  /**
   * Passes the table to a handler as soon as the node knows it, and again whenever it differs or is
   * confirmed. A slow handler skips versions. The watch outlasts restarts of the node, and ends if
   * the node refuses it or the handler throws. That error goes to {@link Consumer#await}, or else
   * to the uncaught exception handler.
   */
  public Consumer watch(java.util.function.Consumer<? super ValueTable> handler) {
    return watch(handler, NamedSubscriber::reportUncaught);
  }

  /**
   * Watches the table in the same way.
   *
   * @param onFatalError gets the error that ends the watch while no thread is in {@link
   *     Consumer#await}
   */
  public Consumer watch(
      java.util.function.Consumer<? super ValueTable> handler,
      java.util.function.Consumer<? super Throwable> onFatalError) {
    return client.start(
        new ValueWatch(
            topic,
            seen -> calls.watchValues(topic, origin, seen),
            Objects.requireNonNull(handler),
            Objects.requireNonNull(onFatalError)));
  }

  private void requireOwn() {
    if (!origin.isEmpty()) {
      throw new IllegalStateException(
          "cannot write in the table of '" + origin + "': leave out the origin to write your own");
    }
  }

  private static <T> Map<String, byte[]> converted(
      Map<String, T> given, Function<T, byte[]> toBytes) {
    Map<String, byte[]> values = new LinkedHashMap<>();
    given.forEach((key, value) ->
        values.put(requireKey(key), toBytes.apply(Objects.requireNonNull(value, key))));
    return values;
  }

  private static String requireKey(String key) {
    int bytes = encoded(key).length;
    if (bytes == 0 || bytes > MAX_KEY_BYTES || key.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "key of %s bytes (expected: 1 to 1,024 bytes of text without control characters)"
              .formatted(bytes));
    }
    return key;
  }

  /** Encoding would silently turn half of a surrogate pair into a question mark. */
  private static byte[] encoded(String text) {
    if (text.codePoints().anyMatch(it -> Character.getType(it) == Character.SURROGATE)) {
      throw new IllegalArgumentException("text with an unpaired surrogate (expected: Unicode)");
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
