package dev.sorcha.peer.net.peerport.codec;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/**
 * Extracts the body from a {@code TransactionResponse} in JSON while it arrives, in constant
 * memory. JSON libraries would collect the whole string first. The rest of the message is skipped
 * and not validated, because the body is verified by its hash.
 */
public final class JsonBodyDecoder {

  /** The limit for everything but the body. The other two fields need about 100 bytes. */
  private static final int MAX_OTHER_BYTES = 4 << 10;

  /** The longest escape, such as the one that .NET writes for a plus sign. */
  private static final int UNICODE_ESCAPE_LENGTH = 6;

  private enum Place {
    BETWEEN_STRINGS,
    IN_OTHER_STRING,
    IN_BODY
  }

  private Place place = Place.BETWEEN_STRINGS;
  private int depth;
  private int otherBytes;

  /** The last string other than the body, which is a name if a colon follows. */
  private final StringBuilder name = new StringBuilder();

  private boolean isBodyNext;

  /** The incomplete escape, from its backslash on. */
  private final StringBuilder escape = new StringBuilder();

  /** Base64 digits that wait for the rest of their group of four. */
  private final ByteArrayOutputStream digits = new ByteArrayOutputStream();

  /** Takes the next part of the message, and returns the bytes of the body that it completes. */
  public byte[] decode(byte[] json) throws MalformedMessageException {
    for (byte next : json) {
      if (place != Place.IN_BODY && ++otherBytes > MAX_OTHER_BYTES) {
        throw new MalformedMessageException(
            "JSON: more than " + MAX_OTHER_BYTES + " bytes besides transactionData");
      }
      char character = (char) (next & 0xff);
      if (place == Place.BETWEEN_STRINGS) {
        onStructure(character);
      } else if (character == '\\' || !escape.isEmpty()) {
        onEscaped(character);
      } else if (character == '"') {
        place = Place.BETWEEN_STRINGS;
      } else {
        onText(character);
      }
    }
    byte[] all = digits.toByteArray();
    int complete = place == Place.IN_BODY ? all.length / 4 * 4 : all.length;
    digits.reset();
    digits.write(all, complete, all.length - complete);
    try {
      return Base64.getDecoder().decode(Arrays.copyOf(all, complete));
    } catch (IllegalArgumentException notBase64) {
      throw new MalformedMessageException("transactionData: " + ErrorText.oneLine(notBase64));
    }
  }

  private void onStructure(char character) {
    switch (character) {
      case '{', '[' -> depth++;
      case '}', ']' -> depth--;
      case ',' -> isBodyNext = false;
      case ':' ->
          isBodyNext = depth == 1 && RestJson.isSameName(name.toString(), "transactionData");
      case '"' -> {
        place = isBodyNext && depth == 1 ? Place.IN_BODY : Place.IN_OTHER_STRING;
        isBodyNext = false;
        name.setLength(0);
      }
      default -> {}
    }
  }

  private void onEscaped(char character) throws MalformedMessageException {
    escape.append(character);
    if (escape.length() == 2 && character != 'u') {
      escape.setLength(0);
      // Of these escapes, only the slash stands for a digit of Base64.
      onText(character == '/' ? '/' : '?');
    } else if (escape.length() == UNICODE_ESCAPE_LENGTH) {
      if (!escape.chars().skip(2).allMatch(HexFormat::isHexDigit)) {
        throw new MalformedMessageException("JSON: an invalid escape");
      }
      int code = HexFormat.fromHexDigits(escape, 2, UNICODE_ESCAPE_LENGTH);
      escape.setLength(0);
      onText(code < 0x80 ? (char) code : '?');
    }
  }

  private void onText(char character) {
    if (place == Place.IN_BODY) {
      // Protobuf's mapping also permits Base64url.
      digits.write(character == '-' ? '+' : character == '_' ? '/' : character);
    } else {
      name.append(character);
    }
  }
}
