package dev.sorcha.peer.base.config;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Addresses and protection of the API over HTTP and gRPC, and of telemetry.
 *
 * @param apiAddress IP literal that the HTTP API binds
 * @param apiGrpcAddress IP literal that the gRPC API binds
 * @param telemetryAddress IP literal that metrics and probes bind
 * @param certificate certificates of both APIs, PEM or PFX; empty for a certificate that the node
 *     makes, or for none while both APIs are on loopback
 * @param key private key of that certificate; empty if the certificate's file holds it
 * @param certificatePassword password of the key, or empty
 * @param hostNames names and IP addresses, besides the node's own, by which clients reach the APIs
 * @param pathPrefix path under which a reverse proxy serves the HTTP API, such as {@code /node-1};
 *     empty for none
 * @param tokens file of tokens and their rights, besides {@code api.token}
 * @param telemetryTls whether metrics and probes use TLS, too
 * @param optionalHostNames like {@code hostNames}, but the node keeps a certificate of its own that
 *     lacks them
 */
@RecordBuilder
public record ListenerSettings(
    String apiAddress,
    String apiGrpcAddress,
    String telemetryAddress,
    Optional<Path> certificate,
    Optional<Path> key,
    String certificatePassword,
    List<String> hostNames,
    String pathPrefix,
    Optional<Path> tokens,
    boolean telemetryTls,
    List<String> optionalHostNames)
    implements ListenerSettingsBuilder.With {

  /** Address of all three listeners, unless one is configured. */
  static final String LOOPBACK = "127.0.0.1";

  /** Loopback without TLS. */
  public static final ListenerSettings DEFAULT =
      new ListenerSettings(
          LOOPBACK,
          LOOPBACK,
          LOOPBACK,
          Optional.empty(),
          Optional.empty(),
          "",
          List.of(),
          "",
          Optional.empty(),
          false);

  public ListenerSettings {
    hostNames = List.copyOf(hostNames);
    optionalHostNames = List.copyOf(optionalHostNames);
  }

  /** Creates settings without optional host names. */
  public ListenerSettings(
      String apiAddress,
      String apiGrpcAddress,
      String telemetryAddress,
      Optional<Path> certificate,
      Optional<Path> key,
      String certificatePassword,
      List<String> hostNames,
      String pathPrefix,
      Optional<Path> tokens,
      boolean telemetryTls) {
    this(
        apiAddress,
        apiGrpcAddress,
        telemetryAddress,
        certificate,
        key,
        certificatePassword,
        hostNames,
        pathPrefix,
        tokens,
        telemetryTls,
        List.of());
  }

  /** Returns the required and the optional host names. */
  public List<String> allHostNames() {
    return Stream.concat(hostNames.stream(), optionalHostNames.stream()).toList();
  }

  /** Hides the password. */
  @Override
  public String toString() {
    return "ListenerSettings[api=%s, grpc=%s, telemetry=%s]"
        .formatted(apiAddress, apiGrpcAddress, telemetryAddress);
  }
}
