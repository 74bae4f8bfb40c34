package dev.sorcha.peer.app;

import dev.sorcha.peer.app.cli.Cli;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.base.config.ConfigException;
import java.util.Optional;
import java.util.Set;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Entry point of the program. */
public final class Main {

  /** Commands that run nodes. The others log nothing, and spare the 0.1 s that Logback takes. */
  private static final Set<String> WITH_NODES = Set.of("run", "demo", "bench");

  private Main() {}

  /** Runs a command and exits with its code. */
  public static void main(String[] args) {
    Optional<String> problem = LogSetup.apply(System.getenv());
    if (problem.isPresent()) {
      System.err.println("config     FAIL  " + problem.get());
      System.exit(ConfigException.EXIT_CODE);
    }
    boolean runsNodes = args.length > 0 && WITH_NODES.contains(args[0]);
    if (runsNodes) {
      // grpc-java logs to java.util.logging, which is routed to SLF4J.
      SLF4JBridgeHandler.removeHandlersForRootLogger();
      SLF4JBridgeHandler.install();
    }
    int code = Cli.run(Console.ofProcess(), args);
    if (runsNodes) {
      System.exit(code);
    }
    // An exit searches every jar for a logger, which takes a short command half of its CPU time.
    // Only commands that run nodes still have shutdown hooks at their end.
    Runtime.getRuntime().halt(code);
  }
}
