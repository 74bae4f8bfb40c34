package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.facts.Subscriber;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Where subscribers continue in a rebuilt index. Their open strands need this, because they read
 * the stored cursor only once. Thread-safe.
 */
public final class ResumePoints {

  /** A subscriber, until an operator rewinds it, changes its topics or removes it. */
  private record Key(String name, long createdAt, long rewoundAt, String topics) {
    static Key of(Subscriber reader) {
      return new Key(reader.name(), reader.createdAt(), reader.rewind().at(), reader.topics());
    }
  }

  private final Map<Key, OptionalLong> points = new ConcurrentHashMap<>();

  ResumePoints() {}

  /** Returns the position up to which a subscriber needs nothing; empty while it has to wait. */
  public OptionalLong of(Subscriber reader) {
    return points.getOrDefault(Key.of(reader), OptionalLong.of(0));
  }

  /** Lets exactly these subscribers wait, and forgets earlier points. */
  public void await(Collection<Subscriber> readers) {
    List<Key> keys = readers.stream().map(Key::of).toList();
    keys.forEach(key -> points.put(key, OptionalLong.empty()));
    points.keySet().retainAll(keys);
  }

  public void set(Subscriber reader, long position) {
    points.put(Key.of(reader), OptionalLong.of(position));
  }
}
