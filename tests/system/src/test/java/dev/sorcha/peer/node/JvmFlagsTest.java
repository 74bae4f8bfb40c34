package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs a JVM with the flags that all of the project's programs share. */
final class JvmFlagsTest {

  /** Fails on JDK 25.0.3 without {@code -XX:-ReduceBulkZeroing}. */
  @Test
  void optimisedCodeCopiesArraysCorrectly() throws Exception {
    Command jvm =
        Command.of(Command.JAVA, "@" + Checkout.file("package/jvm/common"), "-Xbatch")
            .arguments("-cp", Command.CLASS_PATH, ArrayCopies.class.getName());

    assertThat(jvm.run().output()).endsWith("wrong copies: 0");
  }

  /** Copies a fresh copy often enough for the optimising compiler to take over. */
  static final class ArrayCopies {
    private static final byte[] ID = "c0ffee42".repeat(4).getBytes(StandardCharsets.US_ASCII);

    private ArrayCopies() {}

    @SuppressWarnings("deprecation") // The compiler does not inline the other constructors.
    private static String shortId() {
      return new String(ID, 0, 0, 32).substring(0, 21);
    }

    public static void main(String[] args) {
      long wrong = IntStream.range(0, 30_000).filter(_ -> !shortId().startsWith("c0ffee")).count();
      System.out.print("wrong copies: " + wrong);
    }
  }
}
