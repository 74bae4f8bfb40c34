package dev.sorcha.peer.sinks;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Mosquitto, and bridges between it and a node, by default the first of a network. */
final class MosquittoRig implements AutoCloseable {

  final Mosquitto broker;
  final TestNode node;

  private final Path root;
  private final List<Program> bridges = new ArrayList<>();

  /**
   * @param lines further settings of the broker
   */
  MosquittoRig(Path root, TestNetwork network, String lines) throws IOException {
    this(root, network.node(0), lines);
  }

  MosquittoRig(Path root, TestNode node, String lines) throws IOException {
    assumeTrue(Mosquitto.isInstalled(), "Mosquitto is not installed");
    this.root = root;
    this.node = node;
    this.broker = new Mosquitto(root.resolve("broker"), lines);
  }

  /** Starts a bridge whose section {@code mqtt} goes on with these lines. */
  Program bridge(String lines) throws IOException {
    String name = "bridge-" + bridges.size();
    Path file =
        Files.writeString(
            root.resolve(name + ".yaml"), BridgeContract.settings(node, broker.url(), lines));
    bridges.add(Program.java(root.resolve(name + ".log"), Main.class.getName(), file.toString()));
    return bridges.getLast();
  }

  @Override
  public void close() {
    bridges.forEach(Program::close);
    broker.close();
  }
}
