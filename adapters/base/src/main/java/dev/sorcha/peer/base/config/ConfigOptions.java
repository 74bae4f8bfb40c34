package dev.sorcha.peer.base.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Options of the command line. Each method checks its value and throws with a message for the user.
 */
public final class ConfigOptions {

  private final List<Given> given = new ArrayList<>();
  private final List<Given> defaults = new ArrayList<>();

  /** Sets the display name. */
  public void name(String option, String text) {
    add(option, Keys.NODE_ID, text);
  }

  /** Sets the data folder. */
  public void dataDir(String option, Path path) {
    add(option, Keys.DATA_DIR, path.toString());
  }

  /** Sets the data folder that applies if neither an option nor the file names one. */
  public void defaultDataDir(String variable, String text) {
    check(variable, Keys.DATA_DIR, text);
    defaults.add(new Given(Keys.DATA_DIR, List.of(text), variable));
  }

  /** Sets the address that the peer port binds. */
  public void listenAddress(String option, String text) {
    add(option, Keys.LISTEN_ADDRESS, text);
  }

  /** Sets the peer port. */
  public void port(String option, int port) {
    add(option, Keys.LISTEN_PORT, Integer.toString(port));
  }

  /** Sets the port of the local API over gRPC. */
  public void apiGrpcPort(String option, int port) {
    add(option, Keys.API_GRPC_PORT, Integer.toString(port));
  }

  /** Sets the port of the local API over HTTP. */
  public void apiPort(String option, int port) {
    add(option, Keys.API_PORT, Integer.toString(port));
  }

  /** Sets the port of metrics and probes. */
  public void telemetryPort(String option, int port) {
    add(option, Keys.TELEMETRY_PORT, Integer.toString(port));
  }

  /** Sets the address that the API over HTTP binds. */
  public void apiAddress(String option, String text) {
    add(option, Keys.API_ADDRESS, text);
  }

  /** Sets the address that the API over gRPC binds. */
  public void apiGrpcAddress(String option, String text) {
    add(option, Keys.API_GRPC_ADDRESS, text);
  }

  /** Sets the address that metrics and probes bind. */
  public void telemetryAddress(String option, String text) {
    add(option, Keys.TELEMETRY_ADDRESS, text);
  }

  /** Sets the bootstrap nodes, which replace those of the file. */
  public void bootstrap(String option, List<String> nodes) {
    nodes.forEach(node -> check(option, Keys.BOOTSTRAP_NODES, node));
    given.add(new Given(Keys.BOOTSTRAP_NODES, nodes, option));
  }

  /** Sets the topics whose tables of values the node keeps, which replace those of the file. */
  public void values(String option, List<String> patterns) {
    patterns.forEach(pattern -> check(option, Keys.VALUES, pattern));
    given.add(new Given(Keys.VALUES, patterns, option));
  }

  List<Given> given() {
    return List.copyOf(given);
  }

  /** Returns defaults that the file overrides. */
  List<Given> defaults() {
    return List.copyOf(defaults);
  }

  private void add(String option, Key<?> key, String text) {
    check(option, key, text);
    given.add(new Given(key, List.of(text), option));
  }

  private static void check(String option, Key<?> key, String text) {
    if (key.type().read(text).isEmpty()) {
      throw new IllegalArgumentException(
          "%s: %s (expected: %s)"
              .formatted(option, DisplayText.text(text), key.type().cause().apply(text)));
    }
  }
}
