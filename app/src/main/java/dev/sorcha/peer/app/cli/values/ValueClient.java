package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.core.model.TopicPatterns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Calls the routes about values. A node without them is a {@link CommandFailed}. */
final class ValueClient {

  private static final String PATH = "/api/v1/values";

  /** Shorter than the time that a response may take. */
  private static final int WAIT_SECONDS = 25;

  private final NodeClient client;

  private interface Call<T> {
    T make() throws NodeUnreachable, ApiProblem;
  }

  ValueClient(NodeClient client) {
    this.client = client;
  }

  /**
   * Replaces the node's own table.
   *
   * @param version the last one that any node is known to have
   */
  Document<ValueJson.Written> replace(
      String topic, Map<String, byte[]> values, OptionalLong version, boolean isDryRun)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    return write("PUT", topic, TableDocument.request(values, List.of(), version), isDryRun);
  }

  Document<ValueJson.Written> update(
      String topic, Map<String, byte[]> values, List<String> deleted, boolean isDryRun)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    byte[] request = TableDocument.request(values, deleted, OptionalLong.empty());
    return write("PATCH", topic, request, isDryRun);
  }

  private Document<ValueJson.Written> write(
      String method, String topic, byte[] request, boolean isDryRun)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String path = pathOf(topic) + (isDryRun ? "?dryRun=true" : "");
    return call(() -> client.request(method, path, request, ValueJson.Written.class));
  }

  /**
   * Returns a table.
   *
   * @param origin null for the node's own table
   * @param key null for all keys
   */
  ShownTable table(String topic, @Nullable String origin, @Nullable String key)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    return get(pathOf(topic) + query("origin", origin, "key", key));
  }

  /**
   * Returns the whole table once it differs or is confirmed, or nothing if that takes a while.
   *
   * @param known null to wait for a table that the node does not have
   */
  Optional<ShownTable> awaitOther(String topic, @Nullable String origin, @Nullable ShownTable known)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String after = known == null ? "none" : known.facts().etag();
    String path = pathOf(topic) + query("origin", origin, "after", after) + "&wait=" + WAIT_SECONDS;
    try {
      return Optional.of(
          known == null
              ? get(path)
              : TableMerge.of(
                  known, get(path + "&changes=true&confirmedAt=" + known.facts().confirmedAt())));
    } catch (ApiProblem problem) {
      if (problem.status() == 304) {
        return Optional.empty();
      }
      throw problem;
    }
  }

  private ShownTable get(String path) throws CommandFailed, NodeUnreachable, ApiProblem {
    return call(() -> client.read(path, ShownTable::parse));
  }

  /** Passes on the entries of the node's own table, without keeping them. */
  void forEachOwn(String topic, BiConsumer<String, byte[]> entries)
      throws NodeUnreachable, ApiProblem {
    var _ = client.read(pathOf(topic), response -> TableDocument.read(response, entries));
  }

  /**
   * Drops a table.
   *
   * @param origin null for the node's own table
   */
  ValueJson.Written drop(String topic, @Nullable String origin)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String path = pathOf(topic) + (origin == null ? "" : "?origin=" + NodeClient.encoded(origin));
    return call(() -> client.delete(path, ValueJson.Written.class));
  }

  /** Returns a page of the list of tables. */
  Document<ValueJson.TableList> tables(@Nullable String after)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String query = after == null ? "" : "?after=" + NodeClient.encoded(after);
    return call(() -> client.get(PATH + query, ValueJson.TableList.class));
  }

  private static String pathOf(String topic) {
    try {
      return PATH + "/" + TopicPatterns.requireTopic(topic);
    } catch (IllegalArgumentException invalid) {
      throw new UsageException(String.valueOf(invalid.getMessage()));
    }
  }

  private static String query(
      String name, @Nullable String value, String nextName, @Nullable String nextValue) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    if (value != null) {
      query.add(name + "=" + NodeClient.encoded(value));
    }
    if (nextValue != null) {
      query.add(nextName + "=" + NodeClient.encoded(nextValue));
    }
    return query.toString();
  }

  private static <T> T call(Call<T> call) throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return call.make();
    } catch (ApiProblem problem) {
      if (problem.code().equals("TOO_LARGE")) {
        // The usual remedy is about transactions.
        throw new CommandFailed(problem.exitCode(), "the node refused: " + problem.getMessage());
      }
      throw problem;
    }
  }
}
