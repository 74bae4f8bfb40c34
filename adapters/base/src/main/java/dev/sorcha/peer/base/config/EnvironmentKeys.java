package dev.sorcha.peer.base.config;

import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads keys from environment variables with the names of the original services, as in {@code
 * PeerService__PeerDiscovery__BootstrapNodes__0}. The variables form a {@link ConfigTree}, so the
 * rules of a file hold for them, too.
 */
final class EnvironmentKeys {

  private static final String SEPARATOR = "__";
  private static final String PREFIX = Keys.WRAPPER + SEPARATOR;

  /** Wrapper, section, key and index. The limit keeps a long name from making a deep tree. */
  private static final int MAX_PARTS = 4;

  /** Says in one text that a list has no entries; an empty text is the same as no variable. */
  private static final String EMPTY_LIST = "[]";

  private EnvironmentKeys() {}

  /**
   * A variable.
   *
   * @param line its place in the tree
   * @param path section, key and index, as far as the name has them
   */
  private record Variable(int line, List<String> path, String text) {

    static Variable of(int line, String name, String text) {
      List<String> parts = Arrays.asList(name.replace(":", SEPARATOR).split(SEPARATOR, MAX_PARTS));
      return new Variable(line, parts.subList(1, parts.size()), text);
    }

    Optional<Key<?>> key() {
      Optional<String> section =
          path.size() == 1 ? Optional.empty() : Keys.section(path.getFirst());
      return section.isPresent()
          ? Keys.find(section.get(), path.get(1))
          : Keys.find(Keys.ROOT, path.getFirst());
    }

    /** An empty text counts as no variable, except where that would move the node's data. */
    boolean isSet() {
      return !text.isBlank()
          || key()
              .filter(key -> key.equals(Keys.DATA_DIR) || key.equals(Keys.PERSISTENCE_PATH))
              .isPresent();
    }
  }

  static GivenKeys.Contents read(Map<String, String> environment) {
    List<Map.Entry<String, String>> ours =
        environment.entrySet().stream()
            .filter(variable -> isVariable(variable.getKey()))
            .sorted(Map.Entry.comparingByKey())
            .toList();
    List<Variable> variables =
        IntStream.range(0, ours.size())
            .mapToObj(i -> Variable.of(i, ours.get(i).getKey(), ours.get(i).getValue()))
            .filter(Variable::isSet)
            .toList();
    ConfigTree.Entry wrapper = new ConfigTree.Entry(0, Keys.WRAPPER, section(variables, 0));
    return GivenKeys.read(
        new ConfigTree.Section(0, List.of(wrapper)), line -> ours.get(line).getKey(), text -> text);
  }

  /** Whether a variable of this name sets a key. */
  static boolean isVariable(String name) {
    return name.replace(":", SEPARATOR).regionMatches(true, 0, PREFIX, 0, PREFIX.length());
  }

  /** Returns the tree of variables whose names agree before this part. */
  private static ConfigTree.Section section(List<Variable> variables, int depth) {
    Map<String, List<Variable>> groups =
        variables.stream()
            .collect(
                Collectors.groupingBy(
                    variable -> Names.normal(variable.path().get(depth)),
                    LinkedHashMap::new,
                    Collectors.toList()));
    int line = variables.isEmpty() ? 0 : variables.getFirst().line();
    return new ConfigTree.Section(
        line, groups.values().stream().flatMap(group -> entries(group, depth).stream()).toList());
  }

  /**
   * Returns the entries for one name: one for each variable that ends there, and one for all others
   * together. More than one is a duplicate.
   */
  private static List<ConfigTree.Entry> entries(List<Variable> group, int depth) {
    Map<Boolean, List<Variable>> ends =
        group.stream().collect(Collectors.partitioningBy(each -> each.path().size() == depth + 1));
    List<Variable> inner = ends.getOrDefault(false, List.of());
    List<ConfigTree.Entry> entries =
        ends.getOrDefault(true, List.of()).stream()
            .map(each -> entry(each, depth, value(each)))
            .collect(Collectors.toList());
    if (!inner.isEmpty()) {
      entries.add(entry(inner.getFirst(), depth, nested(inner, depth + 1)));
    }
    return entries;
  }

  private static ConfigTree.Entry entry(Variable variable, int depth, ConfigTree value) {
    return new ConfigTree.Entry(variable.line(), variable.path().get(depth), value);
  }

  private static ConfigTree value(Variable variable) {
    if (!variable.key().map(Key::list).orElse(false)) {
      return new ConfigTree.Scalar(variable.line(), variable.text());
    }
    String text = variable.text().strip();
    return new ConfigTree.Items(
        variable.line(),
        text.equals(EMPTY_LIST)
            ? List.of()
            : Arrays.stream(text.split(","))
                .filter(item -> !item.isBlank())
                .<ConfigTree>map(item -> new ConfigTree.Scalar(variable.line(), item.strip()))
                .toList());
  }

  /** Returns a section, or the list whose entries have these variables. */
  private static ConfigTree nested(List<Variable> variables, int depth) {
    boolean list =
        variables.stream()
            .allMatch(each ->
                each.key().map(Key::list).orElse(false)
                    && each.path().size() == depth + 1
                    && each.path().get(depth).matches("[0-9]{1,9}"));
    return list
        ? new ConfigTree.Items(
            variables.getFirst().line(),
            variables.stream()
                .sorted(Comparator.comparingInt(each -> Integer.parseInt(each.path().get(depth))))
                .<ConfigTree>map(each -> new ConfigTree.Scalar(each.line(), each.text()))
                .toList())
        : section(variables, depth);
  }
}
