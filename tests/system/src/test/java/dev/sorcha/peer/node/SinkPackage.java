package dev.sorcha.peer.node;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.nio.file.Files;
import java.nio.file.Path;

/** The packaged sink program, which is not on the class path of these tests. */
public final class SinkPackage {

  private SinkPackage() {}

  /** Returns its jar, or skips the test if that was not built. */
  public static Path jar() {
    Path jar = Checkout.file("sinks/target/sorcha-peer-sinks-" + Checkout.version() + ".jar");
    assumeTrue(Files.exists(jar), jar + " is made by Maven's phase 'package'");
    return jar;
  }

  /** Skips the test unless the broker for the MQTT bridge is installed, with its commands. */
  static void assumeMosquitto() {
    assumeTrue(
        Command.isInstalled("mosquitto", "mosquitto_pub", "mosquitto_sub"),
        "Mosquitto is not installed");
  }
}
