package dev.sorcha.peer.app.demo;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Reads keys on its own thread until the input ends. It drops unknown keys, and all keys while
 * {@value #WAITING} wait.
 */
final class DemoKeys {

  private static final int WAITING = 16;

  private final BlockingQueue<DemoKey> typed = new ArrayBlockingQueue<>(WAITING);

  /** The source of typed characters. */
  @FunctionalInterface
  interface Source {
    /** The next character; -1 at the end of the input, less if none is there. */
    int read() throws IOException;
  }

  /** Keys that are never pressed. */
  static DemoKeys none() {
    return new DemoKeys();
  }

  /** Reads from a source until it ends or is closed. */
  static DemoKeys from(Source in) {
    DemoKeys keys = new DemoKeys();
    Thread.ofPlatform().name("demo-keys").daemon().start(() -> keys.read(in));
    return keys;
  }

  private void read(Source in) {
    try {
      for (int key = in.read(); key != -1; key = in.read()) {
        DemoKey.of(key).ifPresent(typed::offer);
      }
    } catch (IOException | IllegalStateException closed) {
      // The demo is over and has restored the terminal.
      return;
    }
  }

  /** Removes and returns the oldest waiting key. */
  Optional<DemoKey> next() {
    return Optional.ofNullable(typed.poll());
  }
}
