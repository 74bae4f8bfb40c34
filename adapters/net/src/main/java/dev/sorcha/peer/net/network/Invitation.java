package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.EncodedText;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An invitation to a private network, as one line: {@code NETWORK:TEXT}. The text is Base64url of a
 * version, the key that must answer, the secret, the addresses and a checksum.
 *
 * @param network name of the network
 * @param issuer the peer ID of the node that has the authority's key
 * @param secret proves the invitation, once; 16 bytes in hex
 * @param addresses where the issuer can be reached, best first
 */
public record Invitation(
    String network, PeerId issuer, String secret, List<PeerAddress> addresses, boolean isForLeaf) {

  private static final int VERSION = 1;

  /** The version of a leaf's invitation. */
  private static final int LEAF_VERSION = 2;

  private static final int ID_BYTES = 32;
  private static final int SECRET_BYTES = 16;
  private static final int CHECKSUM_BYTES = 4;

  /** Several times the longest invitation. */
  private static final int MAX_FILE_BYTES = 16_384;

  /** Limit for the addresses in one invitation; further ones are left out. */
  static final int MAX_ADDRESSES = 8;

  public Invitation {
    addresses = addresses.stream().limit(MAX_ADDRESSES).toList();
  }

  /** The line. */
  public String text() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(isForLeaf ? LEAF_VERSION : VERSION);
    bytes.writeBytes(HexFormat.of().parseHex(issuer.hex()));
    bytes.writeBytes(HexFormat.of().parseHex(secret));
    bytes.writeBytes(
        addresses.stream()
            .map(PeerAddress::toString)
            .collect(Collectors.joining(","))
            .getBytes(StandardCharsets.UTF_8));
    bytes.writeBytes(checksum(network, bytes.toByteArray()));
    return network
        + ":"
        + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.toByteArray());
  }

  /** Shows no secret: invitations may reach a log. */
  @Override
  public String toString() {
    return "invitation to " + network + " by " + issuer;
  }

  /**
   * Reads a line, also with blanks, line breaks and quotes that were added on its way.
   *
   * @throws IllegalArgumentException if it is incomplete or changed; the message says so
   */
  public static Invitation parse(String line) {
    String text = line.replaceAll("[\\s'\"\u201c\u201d\u2018\u2019\u200b\uFEFF]", "");
    int colon = text.indexOf(':');
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text.substring(colon + 1));
    } catch (IllegalArgumentException wrong) {
      bytes = new byte[0];
    }
    int tail = 1 + ID_BYTES + SECRET_BYTES;
    if (colon <= 0 || bytes.length <= tail + CHECKSUM_BYTES) {
      throw new IllegalArgumentException(
          "this is no invitation (expected: the whole line that 'network invite' printed)");
    }
    String network = text.substring(0, colon);
    byte[] content = Arrays.copyOf(bytes, bytes.length - CHECKSUM_BYTES);
    byte[] sum = Arrays.copyOfRange(bytes, content.length, bytes.length);
    if (!Arrays.equals(sum, checksum(network, content))) {
      throw new IllegalArgumentException(
          "the invitation is incomplete or was changed: copy the whole line again");
    }
    // Only an intact invitation says anything about its version.
    if (content[0] != VERSION && content[0] != LEAF_VERSION) {
      throw new IllegalArgumentException(
          "the invitation comes from a newer version: update this program");
    }
    return new Invitation(
        network,
        new PeerId(HexFormat.of().formatHex(content, 1, 1 + ID_BYTES)),
        HexFormat.of().formatHex(content, 1 + ID_BYTES, tail),
        addresses(new String(content, tail, content.length - tail, StandardCharsets.UTF_8)),
        content[0] == LEAF_VERSION);
  }

  /**
   * Reads the text of an invitation from a file, which may be a pipe.
   *
   * @throws IOException if it cannot be read or is too large; the message names it
   */
  public static String read(Path file) throws IOException {
    if (Files.isDirectory(file) || !Files.isReadable(file)) {
      // An invitation that was given in place of its file must not reach a log.
      String name =
          file.toString().matches(".*:[\\w-]{60,}.*")
              ? "the file (hidden, because its name looks like an invitation)"
              : file.toString();
      throw new IOException(name + (Files.exists(file) ? " cannot be read" : " does not exist"));
    }
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, file.toString());
    }
  }

  /**
   * Reads the text of an invitation up to the end of a stream.
   *
   * @param source names the stream in messages
   */
  public static String read(InputStream in, String source) throws IOException {
    byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    if (bytes.length > MAX_FILE_BYTES) {
      throw new IOException(
          source + " is too large (expected: the line that 'network invite' printed)");
    }
    return EncodedText.decode(bytes);
  }

  /** Does not repeat an invalid address, because errors reach a terminal. */
  private static List<PeerAddress> addresses(String text) {
    try {
      return Arrays.stream(text.split(",", -1))
          .limit(MAX_ADDRESSES)
          .map(PeerAddress::parse)
          .toList();
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "the invitation names an invalid address: ask for another one", invalid);
    }
  }

  private static byte[] checksum(String network, byte[] content) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(network.getBytes(StandardCharsets.UTF_8));
    digest.update(ByteBuffer.wrap(content));
    return Arrays.copyOf(digest.digest(), CHECKSUM_BYTES);
  }

  /** Hides a secret: files hold its hash. */
  public static String hashOf(String secret) {
    return HexFormat.of()
        .formatHex(Sha256.newDigest().digest(secret.getBytes(StandardCharsets.US_ASCII)));
  }
}
