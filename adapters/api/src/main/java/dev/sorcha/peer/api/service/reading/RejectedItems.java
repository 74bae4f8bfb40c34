package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Placement;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Converts between rows and rejections. A rejected message keeps its own copy of its index entry,
 * because the index is pruned with the log.
 */
public final class RejectedItems {

  private RejectedItems() {}

  public static Rejection rejectionOf(String subscriber, Delivered row, String reason) {
    var item =
        new Delivery(
            row.sequence(),
            row.id(),
            row.sizeBytes(),
            Instant.ofEpochMilli(row.receivedAtMillis()),
            Optional.of(row.fromPeer()).filter(id -> !id.isEmpty()).map(PeerId::new));
    byte[] entry = row.message().map(RejectedItems::encode).orElse(new byte[0]);
    return new Rejection(
        subscriber,
        item,
        entry,
        row.message().map(IndexEntry::origin),
        reason,
        System.currentTimeMillis(),
        false);
  }

  /** Returns the row of a rejection, which is a retry if the rejection is being retried. */
  public static Delivered rowOf(Rejection rejection) {
    Delivered row = Delivered.of(rejection.item(), Optional.empty());
    return new Delivered(
        row.sequence(),
        row.id(),
        row.sizeBytes(),
        row.receivedAtMillis(),
        row.fromPeer(),
        Optional.empty(),
        Optional.of(rejection.indexEntry()).filter(it -> it.length > 0).map(it -> decode(it, row)),
        rejection.isRetrying());
  }

  private static byte[] encode(IndexEntry entry) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeLong(entry.last());
      out.writeInt(entry.count());
      out.writeUTF(entry.listing());
      out.writeUTF(entry.origin().hex());
      out.writeLong(entry.epoch());
      out.writeLong(entry.firstNumber());
      out.writeUTF(entry.placement().kind().name());
      out.writeLong(entry.sequence());
      out.writeLong(entry.needsFrom());
      out.write(entry.identity().toBytes());
      out.writeUTF(entry.keyStatus().name());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  private static IndexEntry decode(byte[] bytes, Delivered row) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      return new IndexEntry(
          in.readLong(),
          in.readInt(),
          in.readUTF(),
          new PeerId(in.readUTF()),
          in.readLong(),
          in.readLong(),
          new Placement(Placement.Kind.valueOf(in.readUTF()), List.of()),
          in.readLong(),
          in.readLong(),
          row.id(),
          TxId.ofDigest(in.readNBytes(TxId.BYTES)),
          row.sizeBytes(),
          row.receivedAtMillis(),
          // A stored rejection may end before this.
          in.available() > 0 ? KeyStatus.valueOf(in.readUTF()) : KeyStatus.UNKNOWN);
    } catch (IOException | IllegalArgumentException damaged) {
      throw new ApiException(
          ErrorCode.STORAGE_ERROR,
          "the rejection at position "
              + row.sequence()
              + " is damaged; discard it, and check the disk");
    }
  }
}
