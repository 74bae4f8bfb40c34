package dev.sorcha.peer.base.worker;

/** Works in time slices on one thread, and so needs no locks of its own. */
@FunctionalInterface
public interface Worker {

  /** Returned by {@link #turn} after the last time slice. */
  long OVER = -1;

  /**
   * Does the waiting work, or a bounded part of it. It must not throw: an exception ends all
   * workers of the thread.
   *
   * @return nanoseconds until the next time slice if none is requested sooner, or {@link #OVER}
   */
  long turn();
}
