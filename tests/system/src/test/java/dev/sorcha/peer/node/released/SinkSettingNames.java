package dev.sorcha.peer.node.released;

import dev.sorcha.peer.node.SinkPackage;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lists the keys of the sinks and the MQTT bridge with their types, in the notation of jq. They are
 * the components of the records into which the sink program reads its file.
 */
final class SinkSettingNames {

  private final SortedSet<String> lines = new TreeSet<>();

  private SinkSettingNames() {}

  static SortedSet<String> all() throws IOException, ClassNotFoundException {
    URL[] jar = {SinkPackage.jar().toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
      SinkSettingNames names = new SinkSettingNames();
      names.add("", loader.loadClass("dev.sorcha.peer.sinks.Settings"));
      return names.lines;
    }
  }

  private void add(String path, Type type) {
    switch (type) {
      case ParameterizedType container ->
          add(
              path + (container.getRawType() == List.class ? "[]" : ".*"),
              List.of(container.getActualTypeArguments()).getLast());
      case Class<?> section when section.isRecord() -> {
        for (RecordComponent key : section.getRecordComponents()) {
          String name = key.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
          add(path + "." + name, key.getGenericType());
        }
      }
      case Class<?> value when Number.class.isAssignableFrom(value) -> lines.add(path + " integer");
      default -> lines.add(path + (type == Boolean.class ? " boolean" : " string"));
    }
  }
}
