package dev.sorcha.peer.node.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.JsonFormat;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import java.util.Base64;
import java.util.stream.Stream;

/** Converts messages to and from JSON by protobuf's own mapping; unknown fields are ignored. */
public final class RestJson {

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().omittingInsignificantWhitespace().alwaysPrintFieldsWithNoPresence();
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

  /** The beginning of a body in JSON. No other value of its message contains a quote. */
  private static final String DATA = "\"transactionData\":\"";

  private RestJson() {}

  public static ByteString of(Message message) {
    try {
      return ByteString.copyFromUtf8(PRINTER.print(message));
    } catch (InvalidProtocolBufferException unprintable) {
      // Only a message with an Any can fail, and there is none.
      throw new AssertionError(unprintable);
    }
  }

  /**
   * Returns the same text as {@link #of}, in parts. That method needs several copies of it: 60 MB
   * for a body of 10 MiB.
   */
  public static RestContent ofLarge(TransactionResponse message) {
    String envelope = of(message.toBuilder().clearTransactionData().build()).toStringUtf8();
    int inside = envelope.indexOf(DATA) + DATA.length();
    ByteString before = ByteString.copyFromUtf8(envelope.substring(0, inside));
    ByteString after = ByteString.copyFromUtf8(envelope.substring(inside));
    RestContent body = RestContent.of(message.getTransactionData());
    return new RestContent(
        before.size() + 4 * Math.ceilDiv(body.size(), 3) + after.size(),
        body.heldBytes(),
        () ->
            Stream.concat(
                Stream.concat(Stream.of(before), body.parts().get().map(RestJson::base64)),
                Stream.of(after)));
  }

  private static ByteString base64(ByteString part) {
    return UnsafeByteOperations.unsafeWrap(Base64.getEncoder().encode(part.toByteArray()));
  }

  /** Fills a message from JSON. */
  public static <B extends Message.Builder> B read(ByteString json, B into)
      throws MalformedMessageException {
    try {
      PARSER.merge(json.toStringUtf8(), into);
      return into;
    } catch (InvalidProtocolBufferException bad) {
      throw new MalformedMessageException("JSON: " + ErrorText.oneLine(bad));
    }
  }
}
