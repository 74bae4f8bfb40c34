package dev.sorcha.peer.app.demo;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Tells a waiting user, every few seconds, how far the start of a demo has got. */
final class StartProgress {

  static final Duration INTERVAL = Duration.ofSeconds(5);

  /** The steps of a start, in their order. */
  enum Step {
    JOINED("have joined the network"),
    STARTED("are running"),
    LINKED("have all their links"),
    CHECKED("have checked the addresses of their peers");

    private final String text;

    Step(String text) {
      this.text = text;
    }
  }

  private final int nodes;
  private final LongSupplier nanos;
  private final Consumer<String> out;
  private long reportedAt;

  StartProgress(int nodes, LongSupplier nanos, Consumer<String> out) {
    this.nodes = nodes;
    this.nanos = nanos;
    this.out = out;
    this.reportedAt = nanos.getAsLong();
  }

  static StartProgress silent() {
    return new StartProgress(0, System::nanoTime, _ -> {});
  }

  /** Notes that so many nodes have taken a step. */
  void reached(Step step, int count) {
    long now = nanos.getAsLong();
    if (now - reportedAt >= INTERVAL.toNanos()) {
      reportedAt = now;
      out.accept(count + " of " + nodes + " nodes " + step.text);
    }
  }
}
