package dev.sorcha.peer.app.cli.run;

import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.LiveConfiguration;
import dev.sorcha.peer.base.facts.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options of commands that read the configuration of a node: its file, and keys. */
public final class RunOptions {

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file, JSON or YAML (default: none; every key has a default).")
  private @Nullable Path config;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Display name (default: the content of /etc/hostname, or peer).")
  private @Nullable String name;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Folder of this node: key, transactions, peers (default:"
              + " $SORCHA_PEER_DATA_DIR, or ./peer-data).")
  private @Nullable Path dataDir;

  @Option(
      names = "--listen-address",
      paramLabel = "IP",
      description =
          "Address to listen on for peers (default: all if the node was told whom to accept,"
              + " otherwise 127.0.0.1).")
  private @Nullable String listenAddress;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port for peers; 0: any free port (default: 5001).")
  private @Nullable Integer port;

  @Option(
      names = "--api-address",
      paramLabel = "IP",
      description =
          "Address of the API over HTTP; beyond loopback it uses TLS (default: 127.0.0.1).")
  private @Nullable String apiAddress;

  @Option(
      names = "--api-grpc-address",
      paramLabel = "IP",
      description =
          "Address of the API over gRPC; beyond loopback it uses TLS (default: 127.0.0.1).")
  private @Nullable String apiGrpcAddress;

  @Option(
      names = "--telemetry-address",
      paramLabel = "IP",
      description = "Address of metrics and probes (default: 127.0.0.1).")
  private @Nullable String telemetryAddress;

  @Option(
      names = "--api-port",
      paramLabel = "PORT",
      description = "Port of the API over HTTP (default: 5002).")
  private @Nullable Integer apiPort;

  @Option(
      names = "--api-grpc-port",
      paramLabel = "PORT",
      description = "Port of the API over gRPC (default: 5004).")
  private @Nullable Integer apiGrpcPort;

  @Option(
      names = "--telemetry-port",
      paramLabel = "PORT",
      description = "Port of metrics and probes (default: 5003).")
  private @Nullable Integer telemetryPort;

  @Option(
      names = "--bootstrap",
      paramLabel = "HOST:PORT",
      description = "Bootstrap node, also as ID@HOST:PORT. Repeat the option for several.")
  private List<String> bootstrap = new ArrayList<>();

  @Option(
      names = "--values",
      paramLabel = "TOPIC",
      split = ",",
      description = "Keep the tables of values of this topic, or of a prefix such as 'all.*'.")
  private List<String> values = new ArrayList<>();

  /** Returns the configuration file, if there is one. */
  public Optional<Path> file() {
    return Optional.ofNullable(config);
  }

  /**
   * Reads the configuration from the file, the environment and these options.
   *
   * @throws ParameterException if an option has an invalid value
   */
  public LiveConfiguration configuration(Map<String, String> environment) throws ConfigException {
    return new LiveConfiguration(file(), environment, options(environment));
  }

  /**
   * Returns why a start must not create its data folder. A relative path starts at the working
   * directory, so a file from another folder may belong to a node whose data is elsewhere. That
   * node would start with a new key, without its membership and without its outbox.
   */
  public Optional<String> unnamedDataFolder(Configuration configuration) {
    Path folder = configuration.settings().dataDir();
    String origin = configuration.origin("DataDir").map(Setting::origin).orElse("default");
    boolean isNamed =
        folder.isAbsolute() || !(origin.equals("default") || origin.startsWith(config + ":"));
    if (config == null || isNamed || Files.exists(folder) || isInWorkingDirectory(config)) {
      return Optional.empty();
    }
    return Optional.of(
        "%s does not exist, and %s is in another folder (name the node's data folder with --data-dir or an absolute DataDir; for a new node, add --data-dir %s)"
            .formatted(folder.toAbsolutePath().normalize(), config, folder));
  }

  private static boolean isInWorkingDirectory(Path file) {
    try {
      return Files.isSameFile(file.toAbsolutePath().resolveSibling("."), Path.of("."));
    } catch (IOException unknown) {
      return false;
    }
  }

  private ConfigOptions options(Map<String, String> environment) {
    ConfigOptions options = new ConfigOptions();
    try {
      if (name != null) {
        options.name("--name", name);
      }
      String defaultFolder = environment.getOrDefault(NodeOptions.FOLDER_VARIABLE, "");
      if (dataDir != null) {
        options.dataDir("--data-dir", dataDir);
      }
      if (!defaultFolder.isEmpty()) {
        options.defaultDataDir(NodeOptions.FOLDER_VARIABLE, defaultFolder);
      }
      if (listenAddress != null) {
        options.listenAddress("--listen-address", listenAddress);
      }
      if (port != null) {
        options.port("--port", port);
      }
      if (apiAddress != null) {
        options.apiAddress("--api-address", apiAddress);
      }
      if (apiGrpcAddress != null) {
        options.apiGrpcAddress("--api-grpc-address", apiGrpcAddress);
      }
      if (telemetryAddress != null) {
        options.telemetryAddress("--telemetry-address", telemetryAddress);
      }
      if (apiPort != null) {
        options.apiPort("--api-port", apiPort);
      }
      if (apiGrpcPort != null) {
        options.apiGrpcPort("--api-grpc-port", apiGrpcPort);
      }
      if (telemetryPort != null) {
        options.telemetryPort("--telemetry-port", telemetryPort);
      }
      if (!bootstrap.isEmpty()) {
        options.bootstrap("--bootstrap", bootstrap);
      }
      if (!values.isEmpty()) {
        options.values("--values", values);
      }
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          Objects.requireNonNull(wrong.getMessage()),
          wrong);
    }
    return options;
  }

  /** Whether a command has these options. */
  public static boolean areIn(CommandSpec command) {
    return command.mixins().values().stream()
        .anyMatch(mixin -> mixin.userObject() instanceof RunOptions);
  }
}
