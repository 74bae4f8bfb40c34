package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiTrust;
import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeFolder;
import dev.sorcha.peer.app.cli.client.NodeInfo;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.RunningNodes;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that select a node. They are valid before and after the name of a subcommand. */
public final class NodeOptions {

  /** Environment variable with the folder for commands without {@code --data-dir}. */
  public static final String FOLDER_VARIABLE = "SORCHA_PEER_DATA_DIR";

  /** Environment variable for commands without {@code --api-ca}. */
  private static final String CA_VARIABLE = "SORCHA_PEER_API_CA";

  private static final Path DEFAULT_FOLDER = Path.of("./peer-data");

  @Option(
      scope = ScopeType.INHERIT,
      names = "--data-dir",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Folder of the node (default: $SORCHA_PEER_DATA_DIR, or ./peer-data).")
  private Path dataDir = DEFAULT_FOLDER;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--api",
      paramLabel = "URL",
      description = "Local API of the node (default: the address in its folder).")
  private @Nullable String api;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--token-file",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description = "File with the token of the API (default: api.token in the folder).")
  private @Nullable Path tokenFile;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--api-ca",
      paramLabel = "FILE",
      converter = PathConverter.class,
      description =
          "Certificates to trust for an https URL in --api (default: $SORCHA_PEER_API_CA, or the"
              + " system's CAs).")
  private @Nullable Path apiCa;

  /** Selects the node in this folder. */
  public static NodeOptions of(Path folder) {
    NodeOptions options = new NodeOptions();
    options.dataDir = folder;
    return options;
  }

  /** Returns the value that the environment has for an option, or null. */
  public static @Nullable String variable(String option, Map<String, String> environment) {
    return switch (option) {
      case "--data-dir" -> folder(environment);
      case "--api-ca" -> nonEmpty(environment, CA_VARIABLE);
      default -> null;
    };
  }

  /**
   * Returns the folder that the environment names. The configuration key wins, as it does for
   * {@code run}, so commands in the container of a node find it.
   */
  private static @Nullable String folder(Map<String, String> environment) {
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      if (variable.getKey().equalsIgnoreCase("PeerService__DataDir")
          && !variable.getValue().isBlank()) {
        return variable.getValue();
      }
    }
    return nonEmpty(environment, FOLDER_VARIABLE);
  }

  /** An empty variable counts as unset: compose files pass unset variables on as empty. */
  private static @Nullable String nonEmpty(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? null : value;
  }

  /** Returns the folder of the node. */
  public Path folder() {
    return dataDir;
  }

  /** Returns the options that messages add to recommended commands. */
  public CommandHints hints() {
    String folder =
        dataDir.equals(DEFAULT_FOLDER) ? "" : "--data-dir " + CommandHints.word(dataDir.toString());
    String client = folder;
    if (api != null) {
      client = (client + " --api " + CommandHints.word(api)).strip();
    }
    if (api != null && apiCa != null) {
      client = client + " --api-ca " + CommandHints.word(apiCa);
    }
    if (tokenFile != null) {
      client = (client + " --token-file " + CommandHints.word(tokenFile)).strip();
    }
    return new CommandHints(folder, client);
  }

  /** Returns the node's folder; empty if {@code --api} selects the node by its address. */
  public Optional<NodeFolder> localFolder() {
    return api == null ? Optional.of(new NodeFolder(dataDir)) : Optional.empty();
  }

  private static URI given(String text) throws CommandFailed {
    try {
      URI uri = URI.create(text.contains("://") ? text : "http://" + text);
      if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null) {
        return uri;
      }
    } catch (IllegalArgumentException notAnAddress) {
      // The message below names the expected form.
    }
    throw new CommandFailed(
        ExitCode.USAGE,
        "--api: '" + Formats.sanitize(text, 200) + "' (expected: http://HOST:PORT)");
  }

  /**
   * Returns these options, or those of the only running authority of this machine if they select no
   * node.
   */
  public NodeOptions orLocalAuthority() {
    if (api == null && dataDir.equals(DEFAULT_FOLDER) && Files.notExists(dataDir)) {
      List<Path> found =
          RunningNodes.folders().stream()
              .filter(folder ->
                  Files.exists(folder.resolve("network/ca.key"))
                      || Files.exists(folder.resolve("network/register.json")))
              .toList();
      if (found.size() == 1) {
        return of(found.getFirst());
      }
    }
    return this;
  }

  /**
   * Returns a client for the node. A restarted node may listen on another port, so a command that
   * loses its connection calls this again.
   *
   * @throws NodeUnreachable if no node runs in the folder
   */
  public NodeClient connect() throws CommandFailed, NodeUnreachable {
    NodeFolder folder = new NodeFolder(dataDir);
    Path tokens = tokenFile != null ? tokenFile : dataDir.resolve("api.token");
    if (api != null) {
      URI uri = given(api);
      return new NodeClient(
          uri,
          folder.token(tokens),
          "--api",
          "https".equals(uri.getScheme())
              ? ApiTrust.authorities(Optional.ofNullable(apiCa))
              : null);
    }
    NodeInfo running = folder.running();
    URI uri = folder.api(running);
    return new NodeClient(
        uri, folder.token(tokens), folder.nodeFile().toString(), folder.trust(uri, running));
  }
}
