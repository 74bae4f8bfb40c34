package dev.sorcha.peer.topics.retry;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * What a publisher must remember of its own envelope: its place, and its idempotency keys.
 *
 * @param count the number of its messages
 */
public record EnvelopeKeys(PeerId signer, EnvelopeHeader header, int count, List<KeyUse> uses) {
  /**
   * Numbers the requests of an envelope.
   *
   * @param keyAt returns the key of the request with an index
   */
  public static EnvelopeKeys of(
      TxId envelope,
      PeerId signer,
      EnvelopeHeader header,
      List<MessageBatch> requests,
      IntFunction<Optional<RequestKey>> keyAt) {
    List<KeyUse> uses = new ArrayList<>();
    int count = 0;
    for (int i = 0; i < requests.size(); i++) {
      long number = header.firstNumber() + count;
      int size = requests.get(i).messages().size();
      keyAt
          .apply(i)
          .ifPresent(key -> uses.add(new KeyUse(key, envelope, header.epoch(), number, size)));
      count += size;
    }
    return new EnvelopeKeys(signer, header, count, uses);
  }

  byte[] toBytes() throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeUTF(signer.hex());
    out.writeUTF(header.topic());
    out.writeLong(header.epoch());
    out.writeLong(header.firstNumber());
    out.writeLong(header.followsEpoch());
    out.writeLong(header.followsNumber());
    out.writeLong(header.time());
    out.writeLong(header.previousTime());
    out.writeInt(header.clockSetbacks());
    out.writeInt(count);
    var block = new KeyBlock(uses.size());
    uses.forEach(use -> block.add(new KeyBlock.Entry(use, 0)));
    out.write(block.toBytes());
    return bytes.toByteArray();
  }

  static EnvelopeKeys parse(byte[] bytes) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(bytes));
    return new EnvelopeKeys(
        new PeerId(in.readUTF()),
        new EnvelopeHeader(
            in.readUTF(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readLong(),
            in.readInt()),
        in.readInt(),
        KeyBlock.parse(in.readAllBytes()).stream().map(KeyBlock.Entry::use).toList());
  }
}
