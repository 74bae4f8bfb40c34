package dev.sorcha.peer.base.worker;

/** Gives workers their time slices: a {@link WorkerThread}, or a simulation in virtual time. */
@FunctionalInterface
public interface WorkerRunner {
  /** Adds a worker. Its first time slice begins at once. */
  void begin(Turns turns, Worker worker);
}
