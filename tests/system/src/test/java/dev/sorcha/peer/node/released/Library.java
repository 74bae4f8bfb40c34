package dev.sorcha.peer.node.released;

import dev.sorcha.peer.node.PythonPackage;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.nio.file.Path;
import java.util.List;

/** The client libraries, each of which has a {@link Driver}. */
enum Library {
  JAVA {
    @Override
    List<String> prepare(Path folder) {
      return List.of(
          Command.JAVA,
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-cp",
          System.getProperty("java.class.path"),
          JavaDriver.class.getName());
    }
  },
  TYPESCRIPT {
    @Override
    List<String> prepare(Path folder) throws Exception {
      TypeScriptPackage.buildIn(folder);
      return List.of("node", folder.resolve("test/driver.js").toString());
    }
  },
  PYTHON {
    @Override
    List<String> prepare(Path folder) throws Exception {
      Path driver = Checkout.file("client-python/tests/driver.py");
      return List.of(PythonPackage.installIn(folder).toString(), driver.toString());
    }
  };

  /** Builds the library in an empty folder, and returns the command line of its driver. */
  abstract List<String> prepare(Path folder) throws Exception;
}
