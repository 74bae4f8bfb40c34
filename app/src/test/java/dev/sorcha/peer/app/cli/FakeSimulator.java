package dev.sorcha.peer.app.cli;

import java.io.PrintWriter;
import java.util.spi.ToolProvider;

/** Replaces the simulator if it is not on the class path. */
public final class FakeSimulator implements ToolProvider {

  @Override
  public String name() {
    return "simulate";
  }

  @Override
  public int run(PrintWriter out, PrintWriter err, String... arguments) {
    out.println("simulated " + String.join(" ", arguments));
    return 42;
  }
}
