package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Sha256;
import dev.sorcha.peer.core.model.TxId;
import io.opentelemetry.sdk.trace.IdGenerator;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Derives the IDs of traces and spans, so that spans of many nodes join without a field in peer
 * messages (design/adr/0033). The trace ID comes from the transaction, and the ID of a node's main
 * span from the transaction and the node. For one thread at a time.
 */
final class DerivedIds implements IdGenerator {

  private static final byte[] PURPOSE = "sorcha-peer span 1".getBytes(StandardCharsets.US_ASCII);
  private static final int SPAN_DIGITS = 16;
  private static final String NO_SPAN = "0".repeat(SPAN_DIGITS);

  private final IdGenerator random = IdGenerator.random();
  private Optional<String> nextTrace = Optional.empty();
  private Optional<String> nextSpan = Optional.empty();

  /** Returns the trace ID of a transaction: the first half of its hash, 32 hex digits. */
  static String trace(TxId id) {
    // An ID of zeros is invalid; no known hash begins with them.
    return id.a() == 0 && id.b() == 0
        ? "0".repeat(31) + "1"
        : HexFormat.of().toHexDigits(id.a()) + HexFormat.of().toHexDigits(id.b());
  }

  /** Returns the ID of a node's main span in the trace of a transaction, 16 hex digits. */
  static String mainSpan(TxId id, PeerId node) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(PURPOSE);
    digest.update(id.toBytes());
    digest.update(HexFormat.of().parseHex(node.hex()));
    String span = HexFormat.of().formatHex(digest.digest(), 0, SPAN_DIGITS / 2);
    return span.equals(NO_SPAN) ? "0".repeat(SPAN_DIGITS - 1) + "1" : span;
  }

  /**
   * Sets the IDs of the next span.
   *
   * @param span ID of the span; random if empty
   */
  void next(String trace, Optional<String> span) {
    nextTrace = Optional.of(trace);
    nextSpan = span;
  }

  @Override
  public String generateSpanId() {
    String id = nextSpan.orElseGet(random::generateSpanId);
    nextSpan = Optional.empty();
    return id;
  }

  @Override
  public String generateTraceId() {
    return nextTrace.orElseGet(random::generateTraceId);
  }
}
