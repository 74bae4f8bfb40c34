package dev.sorcha.peer.node.released;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Builds copies of the TypeScript client, because another test builds the original meanwhile. */
final class TypeScriptPackage {

  private TypeScriptPackage() {}

  /** Copies the package with its tests into a folder, and compiles it there. */
  static void buildIn(Path target) throws IOException {
    for (String folder : List.of("", "src", "test")) {
      Path copy = Files.createDirectories(target.resolve(folder));
      try (Stream<Path> files = Files.list(Checkout.file("client-typescript").resolve(folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.copy(file, copy.resolve(file.getFileName()));
        }
      }
    }
    Command.of("npm", "--prefix", target, "run", "prepack").succeed();
  }
}
