package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Decides what an {@link MqttMirror} publishes, so that the broker retains the keys of a table. Any
 * thread may use it.
 *
 * <p>Invariant: it clears a key only while the table is complete, and only if the broker's message
 * is the bridge's own. MQTT does not mark the end of the retained messages that follow a
 * subscription, so it judges each one when it comes.
 */
final class RetainedKeys {

  private static final int MAX_BATCH = 256;

  /** A full table takes 24 MiB. Keys beyond the limit are found again by the next connection. */
  private static final long MAX_OWN_BYTES = 48 << 20;

  private static final int ENTRY_BYTES = 64;

  /** A key with its payload, which is empty to clear it. */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares changes.
  record Change(String key, byte[] payload) {}

  private final BiConsumer<String, String> onLeftOut;

  /** The keys for which the broker retains a message of this bridge, as far as that is known. */
  private final Set<String> own = new HashSet<>();

  // Both have only keys of the table or of the set above, when a table has arrived.
  private final SequencedSet<String> due = new LinkedHashSet<>();
  private final Set<String> refused = new HashSet<>();

  private Map<String, byte[]> values = Map.of();
  private boolean isComplete;
  private long ownBytes;
  private int roomBytes = Integer.MAX_VALUE;

  /** The number of further batches that have only one key, to find the one that is refused. */
  private int singly;

  /**
   * @param onLeftOut gets each key that is not published, and the reason. {@link #take} and {@link
   *     #onRefused} call it
   */
  RetainedKeys(BiConsumer<String, String> onLeftOut) {
    this.onLeftOut = onLeftOut;
  }

  synchronized void onTable(Map<String, byte[]> newValues, boolean complete) {
    newValues.forEach((key, value) -> {
      if (!Arrays.equals(value, values.get(key))) {
        refused.remove(key);
        due.add(key);
      }
    });
    values = newValues;
    isComplete = complete;
    due.removeIf(this::isGone);
    refused.removeIf(this::isGone);
    own.stream().filter(this::isStale).forEach(due::add);
    notifyAll();
  }

  /**
   * Makes all keys due, because the broker may have lost them. Those that were waiting stay in
   * front, so a broker that refuses by disconnecting cannot keep the last ones from their turn.
   *
   * @param room the most bytes that a key and its value may have together
   */
  synchronized void onConnected(int room) {
    roomBytes = room;
    values.keySet().stream().filter(key -> !refused.contains(key)).forEach(due::add);
  }

  /** Notes what the broker now retains for a key. */
  synchronized void onRetained(String key, boolean isOwn) {
    setOwn(key, isOwn);
    if (isStale(key)) {
      due.add(key);
      notifyAll();
    }
  }

  /** Returns the next changes; none if nothing becomes due within this time. */
  synchronized List<Change> take(long waitMillis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    while (due.isEmpty() && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    List<Change> batch = new ArrayList<>();
    while (!due.isEmpty() && batch.size() < (singly > 0 ? 1 : MAX_BATCH)) {
      changeOf(due.removeFirst()).ifPresent(batch::add);
    }
    singly = Math.max(0, singly - 1);
    return batch;
  }

  private Optional<Change> changeOf(String key) {
    byte[] value = values.getOrDefault(key, new byte[0]);
    if (value.length > 0) {
      if (!MqttTemplate.isName(key)) {
        onLeftOut.accept(key, "it is no valid MQTT topic");
      } else if (!fits(key, value)) {
        onLeftOut.accept(key, "its value of " + value.length + " bytes exceeds the broker's limit");
      } else {
        setOwn(key, true);
        return Optional.of(new Change(key, value));
      }
    }
    return isStale(key) ? Optional.of(new Change(key, new byte[0])) : Optional.empty();
  }

  synchronized void onPublished(List<Change> batch) {
    batch.stream().filter(it -> it.payload().length == 0).forEach(it -> setOwn(it.key(), false));
  }

  /** Takes back a batch whose outcome is unknown. Its keys then come first, and one at a time. */
  synchronized void onFailed(List<Change> batch) {
    batch.reversed().forEach(each -> due.addFirst(each.key()));
    singly = Math.min(MAX_BATCH, singly + batch.size());
  }

  /** Leaves a key out until it changes, or until {@link #retryRefused}. */
  synchronized void onRefused(String key, String reason) {
    refused.add(key);
    if (!isStale(key)) {
      setOwn(key, false);
    }
    onLeftOut.accept(key, reason);
  }

  synchronized void retryRefused() {
    due.addAll(refused);
    refused.clear();
  }

  /** An outdated value is worse than none, so this includes a key that MQTT cannot carry now. */
  private boolean isStale(String key) {
    byte[] value = values.get(key);
    return isComplete
        && own.contains(key)
        && (value == null || value.length == 0 || !fits(key, value));
  }

  private boolean isGone(String key) {
    return !values.containsKey(key) && !own.contains(key);
  }

  private boolean fits(String key, byte[] value) {
    return key.getBytes(UTF_8).length + value.length <= roomBytes;
  }

  private void setOwn(String key, boolean isOwn) {
    if (isOwn && ownBytes < MAX_OWN_BYTES && own.add(key)) {
      ownBytes += ENTRY_BYTES + key.length();
    } else if (!isOwn && own.remove(key)) {
      ownBytes -= ENTRY_BYTES + key.length();
    }
  }
}
