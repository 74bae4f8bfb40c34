package dev.sorcha.peer.api.model;

import dev.sorcha.peer.core.model.PeerNames;
import java.util.List;

/** The JSON document with the names of peers. */
public final class NameJson {

  public static final String SCHEMA = "names/v1";

  private NameJson() {}

  /** Every name that the node knows, including its own and those of removed members. */
  public record All(String schema, List<Row> names) {

    public static All of(PeerNames names) {
      return new All(
          SCHEMA,
          names.all().entrySet().stream()
              .map(one ->
                  new Row(
                      one.getKey().hex(),
                      one.getValue().text(),
                      one.getValue().certified(),
                      one.getValue().displayName()))
              .toList());
    }
  }

  /**
   * The name of one peer.
   *
   * @param name untrusted text
   * @param certified whether the network's authority signed the name
   * @param displayName what a member calls itself, or empty; show it only beside the name
   */
  public record Row(String id, String name, boolean certified, String displayName) {}
}
