package dev.sorcha.peer.store.log;

/** Makes the indexes of segments the same in every run of a simulation. */
public final class RepeatableIndexes {
  private RepeatableIndexes() {}

  /** Runs a simulation whose stores work on the calling thread. */
  public static void during(Runnable simulation) {
    ScopedValue.where(IdHasher.FIXED_KEY, 0L).run(simulation);
  }
}
