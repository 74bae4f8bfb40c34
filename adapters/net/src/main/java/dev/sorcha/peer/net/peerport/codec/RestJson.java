package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.JsonFormat;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import java.io.StringWriter;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts messages to and from JSON by protobuf's own mapping; unknown fields are ignored. It also
 * reads what C# services write: names in PascalCase, and times in ISO 8601.
 */
public final class RestJson {

  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().omittingInsignificantWhitespace().alwaysPrintFieldsWithNoPresence();
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

  /** The beginning of a body in JSON. No other value of its message contains a quote. */
  private static final String DATA = "\"transactionData\":\"";

  /** Fields that no receiver uses. */
  private static final Set<String> TIMES = Set.of("timestamp", "last_seen");

  private static final JsonMapper MAPPER = new JsonMapper();

  private RestJson() {}

  /** Whether two names differ at most in case and underscores. */
  public static boolean isSameName(String one, String other) {
    return one.replace("_", "").equalsIgnoreCase(other.replace("_", ""));
  }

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
      PARSER.merge(canonical(json, into.getDescriptorForType()), into);
      return into;
    } catch (InvalidProtocolBufferException bad) {
      throw new MalformedMessageException("JSON: " + ErrorText.oneLine(bad));
    }
  }

  /** Returns the known fields of a message under protobuf's names. */
  private static String canonical(ByteString json, Descriptor type) {
    StringWriter text = new StringWriter();
    try (JsonParser in = MAPPER.createParser(json.newInput());
        JsonGenerator out = MAPPER.createGenerator(text)) {
      if (in.nextToken() == JsonToken.START_OBJECT) {
        copyMessage(in, out, type);
        out.flush();
        return in.nextToken() == null ? text.toString() : json.toStringUtf8();
      }
    } catch (JacksonException notStrict) {
      // Protobuf's parser is more lenient, and names the error if there is one.
    }
    return json.toStringUtf8();
  }

  private static void copyMessage(JsonParser in, JsonGenerator out, Descriptor type) {
    out.writeStartObject();
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = in.currentName();
      Optional<FieldDescriptor> field =
          type.getFields().stream().filter(it -> isSameName(name, it.getName())).findFirst();
      boolean isText = in.nextToken() == JsonToken.VALUE_STRING;
      if (field.isEmpty() || (isText && TIMES.contains(field.get().getName()))) {
        in.skipChildren();
      } else {
        out.writeName(field.get().getName());
        copyValue(in, out, field.get());
      }
    }
    out.writeEndObject();
  }

  private static void copyValue(JsonParser in, JsonGenerator out, FieldDescriptor field) {
    boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    if (isMessage && in.isExpectedStartObjectToken()) {
      copyMessage(in, out, field.getMessageType());
    } else if (isMessage && in.isExpectedStartArrayToken()) {
      out.writeStartArray();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        copyValue(in, out, field);
      }
      out.writeEndArray();
    } else {
      out.copyCurrentStructure(in);
    }
  }
}
