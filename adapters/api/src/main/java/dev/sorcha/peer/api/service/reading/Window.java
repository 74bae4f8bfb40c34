package dev.sorcha.peer.api.service.reading;

/**
 * How many unacknowledged rows an exclusive subscriber may have. A crash repeats at most that many
 * (guarantee D6).
 *
 * @param grows whether the rows that it has acknowledged in the last second are added to the size
 */
public record Window(int size, boolean grows) {

  public static final int MIN = 256;
  public static final int MAX = 16_384;

  public static final Window DEFAULT = new Window(MIN, false);

  /** A fast reader never waits for it, and a slow one soon learns of a rewind or a successor. */
  public static final Window AUTO = new Window(MIN, true);
}
