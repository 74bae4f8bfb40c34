package dev.sorcha.peer.topics.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.order.Uptime;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;

/** Converts between waiting envelopes and their rows. */
final class WaitingRows {
  private static final int DETAIL_BYTES = 4 * TxId.BYTES + 5 * Long.BYTES + 3 * Integer.BYTES;

  private WaitingRows() {}

  static void insert(IndexConnection on, long wait, VerifiedEnvelope envelope) throws SQLException {
    EnvelopeHeader header = envelope.header();
    Delivery row = envelope.row();
    byte[] from = row.from().map(it -> it.hex().getBytes(UTF_8)).orElse(new byte[0]);
    ByteBuffer details =
        ByteBuffer.allocate(DETAIL_BYTES + from.length)
            .put(row.id().toBytes())
            .putInt(row.sizeBytes())
            .putLong(envelope.receivedAt())
            .put(envelope.identity().toBytes())
            .put(HexFormat.of().parseHex(envelope.strand().origin().hex()))
            .put(HexFormat.of().parseHex(envelope.key().hex()))
            .putInt(envelope.generation())
            .putLong(header.followsNumber())
            .putLong(header.previousTime())
            .putInt(envelope.count())
            .putLong(envelope.verifiedAt().runningMillis())
            .putLong(envelope.verifiedAt().upToDateMillis())
            .put(from);
    on.update(
        "INSERT INTO waiting VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        Row.withChecksum(
            row.sequence(),
            wait,
            header.epoch(),
            header.firstNumber(),
            header.followsEpoch(),
            header.time(),
            MessageSelection.listing(envelope.strand()),
            details.array(),
            (long) header.clockSetbacks()));
  }

  static Optional<VerifiedEnvelope> first(IndexConnection on, String clauses, Object... values)
      throws SQLException {
    return on.first("SELECT * FROM waiting " + clauses, values).map(it -> envelopeOf(it.checked()));
  }

  private static VerifiedEnvelope envelopeOf(Row row) {
    long sequence = row.number(0);
    long epoch = row.number(2);
    long firstNumber = row.number(3);
    long followsEpoch = row.number(4);
    long time = row.number(5);
    String listing = row.text(6);
    ByteBuffer details = ByteBuffer.wrap(row.bytes(7));
    int clockSetbacks = (int) row.number(8);

    // These follow the order in which insert has written them.
    TxId hash = hashAt(details);
    int sizeBytes = details.getInt();
    Instant receivedAt = Instant.ofEpochMilli(details.getLong());
    TxId identity = hashAt(details);
    PeerId origin = new PeerId(hashAt(details).hex());
    PeerId key = new PeerId(hashAt(details).hex());
    int generation = details.getInt();
    long followsNumber = details.getLong();
    long previousTime = details.getLong();
    int count = details.getInt();
    long runningMillis = details.getLong();
    long upToDateMillis = details.getLong();
    Optional<PeerId> from =
        Optional.of(UTF_8.decode(details).toString()).filter(it -> !it.isEmpty()).map(PeerId::new);

    return new VerifiedEnvelope(
        new Delivery(sequence, hash, sizeBytes, receivedAt, from),
        identity,
        MessageSelection.strandOf(origin, listing),
        key,
        generation,
        new EnvelopeHeader(
            MessageSelection.topicOf(listing),
            epoch,
            firstNumber,
            followsEpoch,
            followsNumber,
            time,
            previousTime,
            clockSetbacks),
        count,
        new Uptime(runningMillis, upToDateMillis));
  }

  private static TxId hashAt(ByteBuffer in) {
    byte[] digest = new byte[TxId.BYTES];
    in.get(digest);
    return TxId.ofDigest(digest);
  }
}
