package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the small files of a {@link FaultyDisk} in memory between their changes, which spares a
 * simulation most of its system calls. Whoever turns it on must {@link #clear} it after changing an
 * open file outside that view.
 */
public final class ReadCache {
  private static final int MAX_FILE_BYTES = 32 << 10;

  /** Reading a whole file pays only if it changes rarely. */
  private static final int READS_BEFORE_CACHING = 4;

  private final Map<Object, Integer> reads = new HashMap<>();
  private final Map<Object, byte[]> contents = new HashMap<>();
  private boolean isOn;

  public synchronized void turnOn() {
    isOn = true;
  }

  public synchronized void clear() {
    reads.clear();
    contents.clear();
  }

  synchronized void forget(Object key) {
    reads.remove(key);
    contents.remove(key);
  }

  int read(FileChannel file, Object key, ByteBuffer into, long at) throws IOException {
    byte[] content = contentOf(file, key);
    if (at >= content.length || !file.isOpen()) {
      return file.read(into, at);
    }
    int count = Math.min(into.remaining(), content.length - (int) at);
    into.put(content, (int) at, count);
    return count;
  }

  /** Returns no bytes for a file that is not cached. */
  private synchronized byte[] contentOf(FileChannel file, Object key) throws IOException {
    if (isOn
        && reads.merge(key, 1, Integer::sum) == READS_BEFORE_CACHING
        && file.size() <= MAX_FILE_BYTES) {
      contents.put(key, BadBlocks.read(file, 0, (int) file.size()).array());
    }
    return contents.getOrDefault(key, new byte[0]);
  }
}
