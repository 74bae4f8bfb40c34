package dev.sorcha.peer.net.peerport.codec;

import java.util.regex.Pattern;

/** Turns the messages of libraries into one line of bounded length. */
public final class ErrorText {

  private static final int MAX_DETAIL = 300;

  /** gRPC adds the names of Netty's handlers to a failure, and Netty that of the native call. */
  private static final Pattern INTERNALS =
      Pattern.compile(
          "Channel Pipeline: \\[[^]]*]?|\\b\\w+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?:");

  private ErrorText() {}

  public static String oneLine(Throwable thrown) {
    return oneLine(String.valueOf(thrown.getMessage()));
  }

  public static String oneLine(String text) {
    String line = INTERNALS.matcher(text).replaceAll("").replaceAll("\\s+", " ").strip();
    return line.length() <= MAX_DETAIL ? line : line.substring(0, MAX_DETAIL) + "...";
  }
}
