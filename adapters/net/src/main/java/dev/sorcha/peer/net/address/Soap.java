package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A service of a router that is called by SOAP (UPnP Device Architecture 1.0, 3.2).
 *
 * @param type the service type, which each call names
 * @param at the URL for calls
 */
record Soap(BoundedHttp http, String type, URI at) {

  /** Most characters of a router's error description to show. */
  private static final int MAX_WORDS = 60;

  /** An error that the router returned, with its code. */
  static final class Refused extends IOException {

    private final long code;

    Refused(long code, String words) {
      super("error " + code + " " + words.substring(0, Math.min(MAX_WORDS, words.length())));
      this.code = code;
    }

    long code() {
      return code;
    }
  }

  /**
   * Calls an action once.
   *
   * @param arguments in the order that the service defines; without characters that XML reserves
   */
  Xml call(String action, Map<String, String> arguments) throws IOException, InterruptedException {
    StringBuilder body =
        new StringBuilder(
            "<?xml version=\"1.0\"?>\r\n"
                + "<s:Envelope xmlns:s=\"http://schemas.xmlsoap.org/soap/envelope/\""
                + " s:encodingStyle=\"http://schemas.xmlsoap.org/soap/encoding/\"><s:Body>");
    body.append("<u:" + action + " xmlns:u=\"" + type + "\">");
    arguments.forEach((name, value) -> body.append("<" + name + ">" + value + "</" + name + ">"));
    body.append("</u:" + action + "></s:Body></s:Envelope>\r\n");
    return read(
        http.send(
            HttpRequest.newBuilder(at)
                .header("Content-Type", "text/xml; charset=\"utf-8\"")
                .header("SOAPAction", "\"" + type + "#" + action + "\"")
                .POST(
                    HttpRequest.BodyPublishers.ofString(body.toString(), StandardCharsets.UTF_8))));
  }

  /**
   * Reads the answer to a call.
   *
   * @throws Refused if the router returned an error
   */
  static Xml read(BoundedHttp.Answer answer) throws IOException {
    if (answer.status() != 200 && !answer.body().hasRemaining()) {
      throw new IOException("status " + answer.status());
    }
    Xml told = Xml.read(answer.body());
    if (told.text("errorCode").isPresent()) {
      throw new Refused(number(told, "errorCode"), told.text("errorDescription").orElse(""));
    }
    if (answer.status() != 200) {
      throw new IOException("status " + answer.status());
    }
    return told;
  }

  /** A number in an answer, with at most 32 bits; 0 if there is none. */
  static long number(Xml told, String name) {
    try {
      return told.text(name).map(Integer::parseUnsignedInt).map(Integer::toUnsignedLong).orElse(0L);
    } catch (NumberFormatException none) {
      return 0;
    }
  }
}
