package dev.sorcha.peer.app.demo;

/** Times in milliseconds, sorted. */
public final class Latencies {

  private final double[] sorted;

  public Latencies(double[] sorted) {
    this.sorted = sorted;
  }

  public int count() {
    return sorted.length;
  }

  /** The value that is not exceeded by this share of the times, 0 to 1; 0 without any times. */
  public double percentile(double share) {
    return sorted.length == 0
        ? 0
        : sorted[(int) Math.clamp(Math.ceil(share * sorted.length) - 1, 0, sorted.length - 1)];
  }
}
