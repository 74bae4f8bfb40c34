package dev.sorcha.peer.store.upgrade;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.log.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Reads the append log of version 8, some megabytes at most.
 *
 * <pre>
 *   record = crc32c of the rest of the head : 4, size : 4, sequence : 8, received at, ms : 8,
 *            hash of the body : 32, key of the peer or zeros : 32, body : size
 * </pre>
 *
 * <p>Sequences are consecutive. An older record behind the last one has a lower sequence, so
 * reading ends there.
 */
final class LegacyTail {

  private static final int HEAD = 4 + 4 + 8 + 8 + TxId.BYTES + TxId.BYTES;
  private static final byte[] NOBODY = new byte[TxId.BYTES];

  private LegacyTail() {}

  static List<LogRecord> read(Path file) throws IOException {
    byte[] bytes;
    try (FileChannel channel = FileChannel.open(file)) {
      bytes = new BadBlocks.Input(channel).readAllBytes();
    }
    List<LogRecord> records = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.remaining() >= HEAD) {
      int checksum = LogRecord.checksum(bytes, in.position() + Integer.BYTES, HEAD - Integer.BYTES);
      if (in.getInt() != checksum) {
        break;
      }
      int size = in.getInt();
      long sequence = in.getLong();
      Instant at = Instant.ofEpochMilli(in.getLong());
      TxId id = TxId.ofDigest(hash(in));
      byte[] key = hash(in);
      boolean follows = records.isEmpty() || sequence == records.getLast().sequence() + 1;
      if (!follows || size > in.remaining()) {
        break;
      }
      byte[] body = new byte[size];
      in.get(body);
      if (!TxId.hash(body).equals(id)) {
        break;
      }
      boolean isOwn = Arrays.equals(key, NOBODY);
      Optional<PeerId> from =
          isOwn ? Optional.empty() : Optional.of(new PeerId(HexFormat.of().formatHex(key)));
      records.add(
          new LogRecord(isOwn ? LogRecord.OWN : 0, sequence, sequence, id, size, at, from, body));
    }
    return records;
  }

  private static byte[] hash(ByteBuffer from) {
    byte[] hash = new byte[TxId.BYTES];
    from.get(hash);
    return hash;
  }
}
