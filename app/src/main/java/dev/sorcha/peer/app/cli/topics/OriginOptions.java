package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.topics.index.OriginFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options with which a reader of messages chooses whom it trusts. */
public final class OriginOptions {

  @Option(
      names = "--origin",
      paramLabel = "MEMBER",
      description = "Only messages of this member: its certified name or full ID. Repeatable.")
  private List<String> origins = new ArrayList<>();

  @Option(
      names = "--valid-keys-only",
      description = "Only messages whose key was valid when they reached the node.")
  private boolean validKeysOnly;

  public boolean isGiven() {
    return !origins.isEmpty() || validKeysOnly;
  }

  /** Returns a list of topics with the conditions that these options stand for. */
  public List<String> addedTo(List<String> topics) {
    try {
      return Stream.concat(
              topics.stream(), OriginFilter.of(origins, validKeysOnly).conditions().stream())
          .toList();
    } catch (IllegalArgumentException invalid) {
      throw new UsageException(String.valueOf(invalid.getMessage()));
    }
  }
}
