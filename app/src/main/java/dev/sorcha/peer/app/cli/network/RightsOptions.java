package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.core.model.LeafRights;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give the topics of a leaf. Each list is null unless its option was given. */
final class RightsOptions {
  @Option(
      names = "--receive",
      paramLabel = "TOPICS",
      description =
          "Topics that a leaf receives, such as 'all.*,to.{name}.*', where {name} is the name of"
              + " the leaf.")
  private @Nullable String receive;

  @Option(
      names = "--publish",
      paramLabel = "TOPICS",
      description = "Topics in which a leaf may publish, in the same form.")
  private @Nullable String publish;

  boolean isGiven() {
    return receive != null || publish != null;
  }

  @Nullable List<String> receive() {
    return receive == null ? null : LeafRights.split(receive);
  }

  @Nullable List<String> publish() {
    return publish == null ? null : LeafRights.split(publish);
  }
}
