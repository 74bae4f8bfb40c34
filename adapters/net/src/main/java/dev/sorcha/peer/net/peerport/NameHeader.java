package dev.sorcha.peer.net.peerport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Objects;

/**
 * The header with which a peer tells its own name, in requests and answers of gRPC and REST. Its
 * value is URL-encoded, because headers carry only ASCII.
 */
public final class NameHeader {

  /** Name of the header in HTTP. */
  public static final String NAME = "sorcha-name";

  private static final Metadata.Key<String> KEY =
      Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);

  private NameHeader() {}

  public static String encode(String name) {
    return URLEncoder.encode(name, UTF_8);
  }

  /** Returns an empty text for a malformed value, which is no reason to refuse a call. */
  public static String decode(String value) {
    try {
      return URLDecoder.decode(value, UTF_8);
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  static void put(Metadata headers, String name) {
    headers.put(KEY, encode(name));
  }

  /** The name that a caller or server tells, or empty. */
  static String of(Metadata headers) {
    return decode(Objects.requireNonNullElse(headers.get(KEY), ""));
  }
}
