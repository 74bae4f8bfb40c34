package dev.sorcha.peer.app.cli.run;

import dev.sorcha.peer.net.network.PrivateNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The flags with which the launcher has started this JVM. It must choose them before the node has
 * read its configuration, so the node checks that choice.
 */
final class JvmProfile {

  private static final String VARIABLE = "SORCHA_PEER_RUNTIME";

  /** The launcher sets it to {@code leaf} or {@code full}. */
  private static final String PROPERTY = "sorcha.runtime";

  private JvmProfile() {}

  static boolean isForLeaf() {
    return "leaf".equals(System.getProperty(PROPERTY));
  }

  /** Prints the {@link #advice} for a node that has started in this folder. */
  static void check(Path dataDir, Map<String, String> environment, StartupLines lines) {
    try {
      Optional<PrivateNetwork> network = PrivateNetwork.of(dataDir);
      boolean isLeaf = network.isPresent() && network.get().member().isLeaf();
      advice(System.getProperty(PROPERTY, ""), isLeaf, environment)
          .ifPresent(text -> lines.stage("runtime", "none", text));
    } catch (IOException unreadable) {
      // The node works with either set of flags, and reports a problem with these files itself.
    }
  }

  /** Returns advice if the launcher's own choice does not suit the node's role. */
  static Optional<String> advice(String chosen, boolean isLeaf, Map<String, String> environment) {
    String suitable = isLeaf ? "leaf" : "full";
    return chosen.isEmpty()
            || chosen.equals(suitable)
            || !environment.getOrDefault(VARIABLE, "").isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Java has the flags of a %s node; if this line appears again at the next start, set %s=%s"
                .formatted(chosen, VARIABLE, suitable));
  }
}
