package dev.sorcha.peer.base.exchange;

import java.io.IOException;

/** A file is not what was expected. The message continues the file's name: {@code is a sketch}. */
public final class WrongFileException extends IOException {

  private static final long serialVersionUID = 1L;

  public WrongFileException(String message) {
    super(message);
  }
}
