package dev.sorcha.peer.topics.order;

/**
 * A moment in the life of an index. Neither downtime nor the wall clock moves it.
 *
 * @param upToDateMillis the time in which the node was connected and had nothing left to fetch
 */
public record Uptime(long runningMillis, long upToDateMillis) {
  public static final Uptime ZERO = new Uptime(0, 0);

  public Uptime plus(long millis, boolean isUpToDate) {
    return new Uptime(runningMillis + millis, upToDateMillis + (isUpToDate ? millis : 0));
  }
}
