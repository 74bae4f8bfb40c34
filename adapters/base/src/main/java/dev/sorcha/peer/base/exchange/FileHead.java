package dev.sorcha.peer.base.exchange;

import dev.sorcha.peer.core.model.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The first bytes of a file. They are there twice, so that damage in one copy does no harm.
 *
 * @param mark random number at the beginning of each record. After damage the reader searches for
 *     it. Nobody knew it when the transactions were submitted, so their bytes cannot forge a record
 * @param node the node that wrote the file
 * @param network name of its network; empty for the unnamed one
 * @param key0 first half of the sketch's key; 0 for an export
 * @param key1 second half of that key
 * @param start of a sketch: number of transactions in it; otherwise the sequence after which the
 *     file has everything that it was to have
 * @param symbols of a sketch: number of coded symbols; otherwise 0
 */
public record FileHead(
    Kind kind,
    long mark,
    PeerId node,
    String network,
    long key0,
    long key1,
    long start,
    int symbols) {

  /** Contents of a file. */
  public enum Kind {
    /** Transactions: all of a range, or those that a sketch lacks. */
    TRANSACTIONS('T'),
    /** The transactions of a node, as coded symbols. */
    SKETCH('S');

    private final byte letter;

    Kind(char letter) {
      this.letter = (byte) letter;
    }
  }

  /** Length of one copy. */
  static final int BYTES = 160;

  /**
   * Like PNG's: the first byte is no text, and a transfer as text changes the line ends after the
   * name.
   */
  private static final byte[] MAGIC = {(byte) 0x89, 'S', 'P', 'X', '\r', '\n', 0x1a, '\n'};

  private static final byte VERSION = 1;
  private static final int NETWORK_BYTES = 64;

  /** Whether the file answers a sketch. */
  public boolean isBundle() {
    return kind == Kind.TRANSACTIONS && (key0 != 0 || key1 != 0);
  }

  /** Whether both files hold transactions of one node for the same purpose. */
  public boolean continues(FileHead other) {
    return kind == other.kind
        && node.equals(other.node)
        && network.equals(other.network)
        && key0 == other.key0
        && key1 == other.key1;
  }

  /** Both copies. */
  byte[] toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate(2 * BYTES);
    bytes.put(MAGIC).put(VERSION).put(kind.letter).putShort((short) 0).putInt(symbols);
    bytes.putLong(mark).put(HexFormat.of().parseHex(node.hex()));
    bytes.putLong(key0).putLong(key1).putLong(start);
    bytes.put(Arrays.copyOf(network.getBytes(StandardCharsets.US_ASCII), NETWORK_BYTES));
    bytes.position(BYTES - Integer.BYTES);
    bytes.putInt(checksum(bytes.array(), 0, BYTES - Integer.BYTES));
    bytes.put(bytes.array(), 0, BYTES);
    return bytes.array();
  }

  /**
   * Reads the copy at this place.
   *
   * @return empty if it is damaged or something else
   * @throws WrongFileException if a later version wrote it
   */
  static Optional<FileHead> read(byte[] from, int at) throws WrongFileException {
    ByteBuffer bytes = ByteBuffer.wrap(from, at, BYTES).slice();
    if (!Arrays.equals(from, at, at + MAGIC.length, MAGIC, 0, MAGIC.length)
        || bytes.getInt(BYTES - Integer.BYTES) != checksum(from, at, BYTES - Integer.BYTES)) {
      return Optional.empty();
    }
    bytes.position(MAGIC.length);
    byte version = bytes.get();
    byte letter = bytes.get();
    Optional<Kind> kind =
        Arrays.stream(Kind.values()).filter(each -> each.letter == letter).findFirst();
    if (version != VERSION || kind.isEmpty()) {
      throw new WrongFileException(
          "comes from a later version of sorcha-peer: update this one to read it");
    }
    bytes.getShort();
    int symbols = bytes.getInt();
    long mark = bytes.getLong();
    byte[] node = new byte[32];
    bytes.get(node);
    long key0 = bytes.getLong();
    long key1 = bytes.getLong();
    long start = bytes.getLong();
    byte[] network = new byte[NETWORK_BYTES];
    bytes.get(network);
    return Optional.of(
        new FileHead(
            kind.get(),
            mark,
            new PeerId(HexFormat.of().formatHex(node)),
            new String(network, StandardCharsets.US_ASCII).replace("\0", ""),
            key0,
            key1,
            start,
            symbols));
  }

  static int checksum(byte[] bytes, int from, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, from, length);
    return (int) checksum.getValue();
  }
}
