package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.core.model.LeafRights;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that change the topics of a leaf. */
final class RightsEditOptions {
  @Mixin private RightsOptions lists = new RightsOptions();

  @Option(
      names = "--add-receive",
      paramLabel = "TOPICS",
      description = "Further topics that the leaf receives.")
  private List<String> addReceive = new ArrayList<>();

  @Option(
      names = "--remove-receive",
      paramLabel = "TOPICS",
      description = "Topics that it no longer receives.")
  private List<String> removeReceive = new ArrayList<>();

  @Option(
      names = "--add-publish",
      paramLabel = "TOPICS",
      description = "Further topics in which it may publish.")
  private List<String> addPublish = new ArrayList<>();

  @Option(
      names = "--remove-publish",
      paramLabel = "TOPICS",
      description = "Topics in which it may no longer publish.")
  private List<String> removePublish = new ArrayList<>();

  boolean isGiven() {
    return lists.isGiven()
        || !Stream.of(addReceive, removeReceive, addPublish, removePublish).allMatch(List::isEmpty);
  }

  RequestJson.RightsRequest request(String by) {
    return new RequestJson.RightsRequest(
        lists.receive(),
        lists.publish(),
        by,
        patterns(addReceive),
        patterns(removeReceive),
        patterns(addPublish),
        patterns(removePublish));
  }

  /** Returns null for an unused option, which the request then leaves out. */
  private static @Nullable List<String> patterns(List<String> values) {
    return values.isEmpty()
        ? null
        : values.stream().flatMap(it -> LeafRights.split(it).stream()).toList();
  }
}
