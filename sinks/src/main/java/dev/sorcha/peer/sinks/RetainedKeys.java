package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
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
 *
 * <p>A key is in doubt after any client has published it, until a check has read it back.
 */
final class RetainedKeys {

  private static final int MAX_BATCH = 256;

  /** A full table takes 24 MiB. Keys beyond the limit are found again by the next connection. */
  private static final long MAX_OWN_BYTES = 48 << 20;

  private static final int ENTRY_BYTES = 64;

  /** A guess. A key is left out after so many checks in which the broker had no key right. */
  private static final int MAX_MISSES = 5;

  /** A key with its payload, which is empty to clear it. */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares changes.
  record Change(String key, byte[] payload) {}

  private final BiConsumer<String, String> onLeftOut;
  private final BiConsumer<String, String> onRepeat;

  /** The keys for which the broker retains a message of this bridge, as far as that is known. */
  private final Set<String> own = new HashSet<>();

  // Both have only keys of the table or of the set above, when a table has arrived.
  private final SequencedSet<String> due = new LinkedHashSet<>();
  private final Set<String> refused = new HashSet<>();

  // These also have keys that were cleared since the last check.
  private final SequencedSet<String> doubted = new LinkedHashSet<>();
  private final Map<String, Integer> misses = new HashMap<>();

  /** The keys of the present check whose value the broker has not shown. */
  private final Set<String> unanswered = new HashSet<>();

  /** Those with dots, by the name under which RabbitMQ answers. */
  private final Map<String, String> renamed = new HashMap<>();

  private Map<String, byte[]> values = Map.of();
  private boolean isComplete;
  private long ownBytes;
  private int roomBytes = Integer.MAX_VALUE;

  /** The number of further batches that have only one key, to find the one that is refused. */
  private int singly;

  /**
   * Only {@link #take}, {@link #onRefused} and {@link #endCheck} call the two functions.
   *
   * @param onLeftOut gets each key that is not published, and the reason
   * @param onRepeat gets each key that a check has found wrong, and the reason
   */
  RetainedKeys(BiConsumer<String, String> onLeftOut, BiConsumer<String, String> onRepeat) {
    this.onLeftOut = onLeftOut;
    this.onRepeat = onRepeat;
  }

  /** Makes nothing due if the table is the same as before. */
  synchronized void onTable(Map<String, byte[]> newValues, boolean complete) {
    newValues.forEach((key, value) -> {
      if (!Arrays.equals(value, values.get(key))) {
        startAfresh(key);
        due.add(key);
      }
    });
    values.keySet().stream().filter(key -> !newValues.containsKey(key)).forEach(this::startAfresh);
    values = newValues;
    isComplete = complete;
    due.removeIf(this::isGone);
    refused.removeIf(this::isGone);
    misses.keySet().removeIf(this::isGone);
    own.forEach(this::clearIfStale);
    notifyAll();
  }

  private void startAfresh(String key) {
    refused.remove(key);
    misses.remove(key);
  }

  private void clearIfStale(String key) {
    if (isStale(key) && !refused.contains(key)) {
      due.add(key);
    }
  }

  /**
   * Makes all keys due, because the broker may have lost them. Those that were waiting stay in
   * front, so a broker that refuses by disconnecting cannot keep the last ones from their turn.
   *
   * @param room the most bytes that a key and its value may have together
   */
  synchronized void onConnected(int room) {
    roomBytes = room;
    own.forEach(this::clearIfStale);
    values.keySet().stream().filter(key -> !refused.contains(key)).forEach(due::add);
  }

  /**
   * Notes a message from the broker's store.
   *
   * @param isOwn whether it has this bridge's mark. One with the table's value is adopted without
   */
  synchronized void onRetained(String key, byte[] payload, boolean isOwn) {
    boolean isRight = payload.length > 0 && Arrays.equals(payload, values.get(key));
    setOwn(key, isOwn || isRight);
    if (isRight) {
      unanswered.remove(key);
    }
    String original = renamed.get(key);
    if (original != null && Arrays.equals(payload, values.get(original))) {
      unanswered.remove(original);
    }
    clearIfStale(key);
    notifyAll();
  }

  /** Notes a live message of another client, which may have replaced or cleared a retained one. */
  synchronized void onForeignMessage(String key) {
    if (!isGone(key)) {
      doubted.add(key);
      notifyAll();
    }
  }

  /** Returns the next changes. It waits for this time while no key is due or in doubt. */
  synchronized List<Change> take(long waitMillis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    while (due.isEmpty() && doubted.isEmpty() && end - System.nanoTime() > 0) {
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

  synchronized void onPublished(Change change) {
    if (change.payload().length == 0) {
      setOwn(change.key(), false);
    }
    doubted.addFirst(change.key());
  }

  /** Takes back changes that exceeded the broker's quota. They go last, so they block no others. */
  synchronized void onPostponed(List<Change> changes) {
    changes.forEach(each -> due.add(each.key()));
  }

  /** Returns the next keys to read back. Their messages go to {@link #onRetained}. */
  synchronized List<String> beginCheck() {
    unanswered.clear();
    renamed.clear();
    List<String> asked = new ArrayList<>();
    while (!doubted.isEmpty() && asked.size() < MAX_BATCH) {
      String key = doubted.removeFirst();
      if (MqttTemplate.isName(key) && !due.contains(key) && !refused.contains(key)) {
        asked.add(key);
        unanswered.add(key);
        if (key.contains(".")) {
          renamed.put(key.replace('.', '/'), key);
        }
      }
    }
    return asked;
  }

  /** Returns early if the broker has shown the right value for each key of the check. */
  synchronized void awaitAnswers(long waitMillis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    while (!unanswered.isEmpty() && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  /**
   * Makes the keys due that the broker has wrong. A broker that limits its rate has some right in
   * each check, so only the other checks count against a key.
   *
   * @param read those of the check that the broker has let the bridge read
   */
  synchronized void endCheck(List<String> read) {
    boolean isInVain = read.stream().allMatch(this::isWrong);
    for (String key : read) {
      if (!isWrong(key)) {
        misses.remove(key);
      } else if (isInVain && misses.merge(key, 1, Integer::sum) >= MAX_MISSES) {
        misses.remove(key);
        due.remove(key);
        refused.add(key);
        onLeftOut.accept(key, "the broker does not store it, or does not let the bridge read it");
      } else if (due.add(key)) {
        onRepeat.accept(key, "the broker has dropped it, or another client has changed it");
      }
    }
  }

  private boolean isWrong(String key) {
    return isCarried(key) ? unanswered.contains(key) : isStale(key);
  }

  /** Takes back a batch whose outcome is unknown. Its keys then come first, and one at a time. */
  synchronized void onFailed(List<Change> batch) {
    batch.reversed().forEach(each -> due.addFirst(each.key()));
    singly = Math.min(MAX_BATCH, singly + batch.size());
  }

  /** Leaves a key out until it changes, or until {@link #review}. */
  synchronized void onRefused(String key, String reason) {
    refused.add(key);
    if (!isStale(key)) {
      setOwn(key, false);
    }
    onLeftOut.accept(key, reason);
  }

  /** Makes the refused keys due, and doubts all that should be at the broker. */
  synchronized void review() {
    due.addAll(refused);
    refused.clear();
    values.keySet().stream().filter(this::isCarried).forEach(doubted::add);
  }

  /** An outdated value is worse than none, so this includes a key that MQTT cannot carry now. */
  private boolean isStale(String key) {
    return isComplete && own.contains(key) && !isCarried(key);
  }

  private boolean isCarried(String key) {
    byte[] value = values.get(key);
    return value != null && value.length > 0 && fits(key, value);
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
