package dev.sorcha.peer.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Reads an event {@code block}, which holds consecutive messages of one envelope. */
final class MessageBlock {

  private static final int IDENTITY_BYTES = 32;

  /** The envelope's identity and a message's index in it. Their hash is the message's ID. */
  private static final int PLACE_BYTES = IDENTITY_BYTES + Integer.BYTES;

  /** An envelope has no more. */
  private static final int MAX_MESSAGES = 1_024;

  private MessageBlock() {}

  /**
   * @param first the JSON of the first message
   * @param block its place, and then each payload after its length
   */
  static List<Message> parse(Map<?, ?> first, byte[] block) throws IOException {
    ByteBuffer place = ByteBuffer.wrap(Arrays.copyOf(block, PLACE_BYTES));
    ByteBuffer rest = ByteBuffer.wrap(block).position(Math.min(PLACE_BYTES, block.length));
    MessageDigest digest = Delivery.newDigest();
    List<Message> messages = new ArrayList<>();
    Message last = Message.of(first, readPayload(rest));
    messages.add(last);
    while (rest.hasRemaining()) {
      if (messages.size() == MAX_MESSAGES) {
        throw new IOException("a block has more than " + MAX_MESSAGES + " messages");
      }
      place.putInt(IDENTITY_BYTES, place.getInt(IDENTITY_BYTES) + 1);
      last = last.next(HexFormat.of().formatHex(digest.digest(place.array())), readPayload(rest));
      messages.add(last);
    }
    return messages;
  }

  private static byte[] readPayload(ByteBuffer rest) throws IOException {
    int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
    if (length < 0 || length > rest.remaining()) {
      throw new IOException("a block is cut off");
    }
    byte[] payload = new byte[length];
    rest.get(payload);
    return payload;
  }
}
