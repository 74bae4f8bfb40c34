package dev.sorcha.peer.sim.world;

import java.io.PrintWriter;

/** Shows the progress of a run: a moving bar on a terminal, a line per tenth elsewhere. */
public final class ProgressBar {

  private static final int WIDTH = 30;

  private final PrintWriter out;
  private final boolean terminal;
  private int shown = -1;

  /**
   * @param terminal whether a line can be overwritten
   */
  public ProgressBar(PrintWriter out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  /**
   * Shows the current phase.
   *
   * @param share 0 to 1
   */
  public void at(String phase, double share) {
    int percent = (int) (100 * Math.clamp(share, 0, 1));
    if (terminal && percent != shown) {
      int filled = percent * WIDTH / 100;
      String bar = "#".repeat(filled) + ".".repeat(WIDTH - filled);
      out.print("\r[" + bar + "] " + percent + " %  " + phase + "    ");
      out.flush();
    } else if (!terminal && percent / 10 != shown / 10) {
      out.println(percent + " %  " + phase);
      out.flush();
    }
    shown = percent;
  }

  /** Ends the display. */
  public void done() {
    if (terminal) {
      out.print("\r" + " ".repeat(WIDTH + 40) + "\r");
      out.flush();
    }
  }
}
