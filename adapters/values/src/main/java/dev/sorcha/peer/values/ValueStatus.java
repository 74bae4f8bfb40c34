package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.publishing.PublishResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** What the worker tells other threads: that tables have changed, and what goes wrong. */
final class ValueStatus {

  /** A finding names only a few tables. */
  private static final int MAX_NAMED = 16;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final AtomicLong changeCount = new AtomicLong();
  private final RecentChanges recentChanges = new RecentChanges();
  private volatile Values.Facts facts = Values.Facts.NONE;

  /** Only the worker's thread uses the other fields. */
  private Values.Survey survey = Values.Survey.NONE;

  private boolean needsSurvey;
  private final Map<String, String> unrepeated = new LinkedHashMap<>();
  private final Map<String, Values.Awaited> awaited = new LinkedHashMap<>();
  private boolean hasChanged;
  private boolean hasOwnChanged = true;
  private String problem = "";

  void onChanged() {
    hasChanged = true;
  }

  void onOwnTableChanged() {
    hasOwnChanged = true;
  }

  /** Asks for a survey if a change of a table can have altered its result. */
  void onStored(Table before, Table after, long millis) {
    needsSurvey |=
        before.isComplete() != after.isComplete()
            || before.takesRoom() != after.takesRoom()
            || before.notes().presence() != after.notes().presence()
            || !before.notes().excess().equals(after.notes().excess())
            || ValueRule.isOverdue(before, millis);
  }

  boolean needsSurvey() {
    return needsSurvey;
  }

  void onSurveyed(Values.Survey result) {
    survey = result;
    needsSurvey = false;
  }

  void onRepeatFailed(String topic, PublishResult failure) {
    if (failure instanceof PublishResult.Refused(_, String detail)
        && unrepeated.size() < MAX_NAMED) {
      unrepeated.put(topic, detail);
    }
  }

  /**
   * @param ahead those that have messages which this node lacks; empty if that is not news
   */
  void onAwaiting(String topic, List<PeerId> members, Optional<List<PeerId>> ahead) {
    Values.Awaited before = awaited.get(topic);
    List<PeerId> known = before == null ? List.of() : before.ahead();
    awaited.put(topic, new Values.Awaited(members, ahead.orElse(known)));
  }

  void onAwaitingNobody(String topic) {
    awaited.remove(topic);
  }

  void onRepeatSettled(String topic) {
    unrepeated.remove(topic);
  }

  /** The tables are back at their last commit. Returns whether this begins a series of failures. */
  boolean onFailure(String cause) {
    boolean isFirst = problem.isEmpty();
    problem = cause;
    hasChanged = true;
    hasOwnChanged = true;
    return isFirst;
  }

  void onCommitted() {
    problem = "";
  }

  boolean isFailing() {
    return !problem.isEmpty();
  }

  /** Whether {@link #publish} needs a new list of the paused tables. */
  boolean hasOwnChanged() {
    return hasOwnChanged;
  }

  /** Shows other threads the result of a turn. */
  void publish(Optional<List<String>> paused) {
    hasOwnChanged &= paused.isEmpty();
    paused.map(Set::copyOf).ifPresent(awaited.keySet()::retainAll);
    facts =
        new Values.Facts(
            paused.orElse(facts.paused()),
            new LinkedHashMap<>(awaited),
            survey,
            new LinkedHashMap<>(unrepeated),
            problem);
    if (hasChanged) {
      hasChanged = false;
      lock.lock();
      try {
        changeCount.incrementAndGet();
        changed.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  Values.Facts facts() {
    return facts;
  }

  RecentChanges recentChanges() {
    return recentChanges;
  }

  long changeCount() {
    return changeCount.get();
  }

  boolean awaitChange(long seen, long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      for (long left = nanos; changeCount.get() == seen && left > 0; ) {
        left = changed.awaitNanos(left);
      }
      return changeCount.get() != seen;
    } finally {
      lock.unlock();
    }
  }
}
