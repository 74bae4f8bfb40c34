package dev.sorcha.peer.api.auth;

import java.util.HashSet;
import java.util.Set;

/** The threads that write the streams of one session. Its end interrupts them. Thread-safe. */
public final class SessionStreams {

  private final Set<Thread> writers = new HashSet<>();
  private boolean hasEnded;

  /**
   * Adds the current thread, which must {@link #leave} afterwards.
   *
   * @throws InterruptedException if the session has ended since the request was authorised
   */
  public synchronized void enter() throws InterruptedException {
    if (hasEnded) {
      throw new InterruptedException("the session has ended");
    }
    writers.add(Thread.currentThread());
  }

  public synchronized void leave() {
    writers.remove(Thread.currentThread());
  }

  synchronized void end() {
    hasEnded = true;
    writers.forEach(Thread::interrupt);
  }
}
