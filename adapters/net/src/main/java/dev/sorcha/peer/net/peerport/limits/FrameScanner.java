package dev.sorcha.peer.net.peerport.limits;

import io.netty.buffer.ByteBuf;

/**
 * Finds frame boundaries in one direction of an HTTP/2 connection without consuming the bytes (RFC
 * 9113, 4.1).
 */
final class FrameScanner {

  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;

  /** Length of the client's connection preface in bytes (RFC 9113, 3.4). */
  static final int CLIENT_PREFACE = 24;

  private static final int HEADER = 9;

  /** A GOAWAY holds the last stream ID and then the error code. */
  private static final int REASON = HEADER + 4;

  private static final int REASON_END = REASON + 4;

  /** Receives each frame when its header has passed. */
  @FunctionalInterface
  interface Frames {

    /**
     * Returns whether to continue.
     *
     * @param length bytes after the header
     * @param reason error code of a GOAWAY (RFC 9113, 7); 0 for other frames
     */
    boolean frame(int type, int flags, int length, int reason);
  }

  private final Frames frames;
  private int preface;
  private final byte[] header = new byte[REASON_END];
  private int read;
  private int skip;

  /**
   * @param preface bytes to skip at the beginning
   */
  FrameScanner(int preface, Frames frames) {
    this.preface = preface;
    this.frames = frames;
  }

  /** Scans the next bytes. Returns false once a frame was refused; the scanner is then unusable. */
  boolean look(ByteBuf bytes) {
    int at = bytes.readerIndex();
    int end = bytes.writerIndex();
    while (at < end) {
      if (preface > 0) {
        int taken = Math.min(preface, end - at);
        preface -= taken;
        at += taken;
      } else if (skip > 0) {
        int taken = Math.min(skip, end - at);
        skip -= taken;
        at += taken;
      } else {
        header[read++] = bytes.getByte(at++);
        if (read == wanted()) {
          skip = length() - (read - HEADER);
          int reason = read == REASON_END ? number(REASON) : 0;
          read = 0;
          if (!frames.frame(header[3], header[4], length(), reason)) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private int wanted() {
    boolean hasReason = read >= HEADER && header[3] == GOAWAY && length() >= REASON_END - HEADER;
    return hasReason ? REASON_END : HEADER;
  }

  private int length() {
    return (header[0] & 0xff) << 16 | (header[1] & 0xff) << 8 | (header[2] & 0xff);
  }

  private int number(int from) {
    int number = 0;
    for (int i = from; i < from + 4; i++) {
      number = number << 8 | (header[i] & 0xff);
    }
    return number;
  }

  /** Whether the scanned bytes end inside a frame or the preface. */
  boolean isInside() {
    return preface > 0 || skip > 0 || read > 0;
  }
}
