package dev.sorcha.peer.app.cli.run;

import java.lang.reflect.Proxy;

/**
 * Handles signals of the system.
 *
 * <p>Only {@code sun.misc.Signal} (module jdk.unsupported) can replace the JVM's own handling. It
 * is called by reflection because javac's warning about the name cannot be suppressed. Without the
 * class, or for a signal that this system lacks, the JVM's handling remains.
 */
final class Signals {

  private Signals() {}

  /**
   * Sets the action for a signal. A signal that the parent process ignores, as {@code nohup} does,
   * stays ignored.
   *
   * @param name without SIG, such as TERM
   */
  static void on(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object run =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                action.run();
                return null;
              });
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), run);
    } catch (ReflectiveOperationException elsewhere) {
      // The JVM's handling remains; see above.
    }
  }
}
