package dev.sorcha.peer.base.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads the texts of all keys from a syntax tree, and collects errors in its names and structure.
 * {@link ValueType} checks the values.
 */
final class GivenKeys {

  /** Names the place of a line, as in {@code peer.yaml:12}. */
  private final IntFunction<String> place;

  /** Replaces variables in a text. */
  private final UnaryOperator<String> expansion;

  private final Map<Key<?>, Given> given = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> foreign = new ArrayList<>();

  /**
   * Whether the node's keys are inside the wrapper: then other sections may belong to other
   * programs.
   */
  private boolean shared;

  private GivenKeys(IntFunction<String> place, UnaryOperator<String> expansion) {
    this.place = place;
    this.expansion = expansion;
  }

  /**
   * Content of a tree.
   *
   * @param foreign ignored sections of other programs
   */
  record Contents(Map<Key<?>, Given> given, List<String> foreign, List<String> problems) {}

  /**
   * @param place names the place of a line
   * @param expansion replaces variables in a text, or throws {@link IllegalArgumentException}
   */
  static Contents read(
      ConfigTree.Section root, IntFunction<String> place, UnaryOperator<String> expansion) {
    GivenKeys keys = new GivenKeys(place, expansion);
    keys.shared = root.entries().stream().anyMatch(entry -> isWrapper(entry.name()));
    keys.section(Keys.ROOT, root, true);
    return new Contents(keys.given, keys.foreign, keys.problems);
  }

  /**
   * Reads a section.
   *
   * @param top whether this is the top level, which may contain the wrapper and sections of other
   *     programs
   */
  private void section(String section, ConfigTree.Section tree, boolean top) {
    Map<String, Integer> lines = new HashMap<>();
    for (ConfigTree.Entry entry : tree.entries()) {
      Integer first = lines.putIfAbsent(Names.normal(entry.name()), entry.line());
      if (first != null) {
        problem(
            entry.line(),
            path(section, entry.name()) + ": duplicate key (first in " + place.apply(first) + ")");
        continue;
      }
      if (top && shared && Keys.isOnlyWrapped(entry.name())) {
        ignore(entry);
        continue;
      }
      Optional<Key<?>> key = Keys.find(section, entry.name());
      if (key.isPresent()) {
        value(key.get(), section, entry);
      } else if (section.equals(Keys.ROOT)) {
        inner(entry, top);
      } else {
        unknown(section, entry);
      }
    }
  }

  /**
   * Handles a name that is not a key: a section, the wrapper, a section of another program, or an
   * error.
   */
  private void inner(ConfigTree.Entry entry, boolean top) {
    Optional<String> section = Keys.section(entry.name());
    if (section.isPresent()) {
      nested(section.get(), entry);
    } else if (top && isWrapper(entry.name())) {
      nested(Keys.ROOT, entry);
    } else if (top && (shared || Keys.FOREIGN.stream().anyMatch(entry.name()::equalsIgnoreCase))) {
      ignore(entry);
    } else if (Keys.isUnused(entry.name())) {
      unused(entry);
    } else {
      unknown(Keys.ROOT, entry);
    }
  }

  /**
   * Ignores what belongs to another program. A section that is named like one of the node's, and
   * has one of that section's keys, was meant for the node.
   */
  private void ignore(ConfigTree.Entry entry) {
    if (entry.value() instanceof ConfigTree.Section tree) {
      for (String own : Stream.concat(Keys.SECTIONS.stream(), Stream.of(Keys.WRAPPER)).toList()) {
        if (Names.resembles(entry.name(), own)
            && tree.entries().stream().anyMatch(inner -> belongsTo(own, inner.name()))) {
          problem(
              entry.line(),
              "%s: the node would ignore this section (expected: its keys in %s)"
                  .formatted(
                      DisplayText.text(entry.name()),
                      isWrapper(own) ? own : Keys.WRAPPER + "." + own));
          return;
        }
      }
    }
    foreign.add(DisplayText.text(entry.name()));
  }

  private static boolean belongsTo(String section, String name) {
    return isWrapper(section)
        ? Keys.find(Keys.ROOT, name).isPresent() || Keys.section(name).isPresent()
        : Keys.find(section, name).isPresent();
  }

  private static boolean isWrapper(String name) {
    return Names.normal(name).equals(Names.normal(Keys.WRAPPER));
  }

  /** Reports a key of the original service without a function in this node. */
  private void unused(ConfigTree.Entry entry) {
    if (Names.normal(entry.name()).equals(Names.normal(Keys.SEED_NODES))
        && !isEmpty(entry.value())) {
      problem(
          entry.line(),
          "%s: not supported (expected: the same nodes in %s, each as HOST:PORT)"
              .formatted(entry.name(), Keys.BOOTSTRAP_NODES.path()));
      return;
    }
    foreign.add(entry.name());
  }

  private static boolean isEmpty(ConfigTree tree) {
    return switch (tree) {
      case ConfigTree.Nothing nothing -> true;
      case ConfigTree.Scalar scalar -> scalar.text().isBlank();
      case ConfigTree.Items items -> items.items().isEmpty();
      case ConfigTree.Section section ->
          section.entries().stream().allMatch(entry -> isEmpty(entry.value()));
    };
  }

  private void nested(String section, ConfigTree.Entry entry) {
    switch (entry.value()) {
      case ConfigTree.Section tree -> section(section, tree, false);
      case ConfigTree.Nothing nothing -> {}
      case ConfigTree.Items items ->
          problem(items.line(), entry.name() + ": a list (expected: names and values)");
      case ConfigTree.Scalar scalar ->
          problem(
              scalar.line(),
              entry.name()
                  + ": "
                  + DisplayText.text(scalar.text())
                  + " (expected: names and values)");
    }
  }

  private void value(Key<?> key, String section, ConfigTree.Entry entry) {
    String spelt = path(section, entry.name());
    if (entry.value() instanceof ConfigTree.Nothing
        || (key.takesEmpty()
            && entry.value() instanceof ConfigTree.Scalar scalar
            && scalar.text().isBlank())) {
      return;
    }
    List<String> texts = new ArrayList<>();
    switch (entry.value()) {
      case ConfigTree.Nothing nothing -> {}
      case ConfigTree.Section tree -> wrongShape(key, spelt, tree, "names and values");
      case ConfigTree.Scalar scalar -> {
        if (key.list()) {
          wrongShape(key, spelt, scalar, DisplayText.text(scalar.text()));
        } else {
          expand(spelt, scalar)
              .filter(text -> !(text.isBlank() && key.takesEmpty()))
              .ifPresent(texts::add);
        }
      }
      case ConfigTree.Items items -> {
        if (key.list()) {
          items.items().forEach(item -> item(key, spelt, item, texts));
        } else {
          wrongShape(key, spelt, items, "a list");
        }
      }
    }
    if (key.list() ? entry.value() instanceof ConfigTree.Items : !texts.isEmpty()) {
      give(new Given(key, texts, place.apply(entry.line())), entry.line(), spelt);
    }
  }

  private void item(Key<?> key, String spelt, ConfigTree item, List<String> texts) {
    if (item instanceof ConfigTree.Scalar scalar) {
      expand(spelt, scalar).ifPresent(texts::add);
    } else {
      problem(
          item.line(),
          spelt + ": an entry that is not a text (expected: " + key.type().expected() + ")");
    }
  }

  /**
   * Stores a value. The original services have two names for one section and two places for several
   * keys; equal values in both are valid.
   */
  private void give(Given value, int line, String spelt) {
    Given before = given.putIfAbsent(value.key(), value);
    if (before != null && !before.texts().equals(value.texts())) {
      problem(
          line,
          "%s: %s (expected: %s, as in %s; both are the same key)"
              .formatted(spelt, value.shown(), before.shown(), before.origin()));
    }
  }

  private void wrongShape(Key<?> key, String spelt, ConfigTree value, String shown) {
    String expected = key.type().expected();
    if (key.list()) {
      boolean hasArticle = expected.startsWith("a ") || expected.startsWith("an ");
      expected = (hasArticle ? "a list in which each entry is " : "a list of ") + expected;
    }
    problem(value.line(), spelt + ": " + shown + " (expected: " + expected + ")");
  }

  /**
   * Replaces environment variables in a text. Reports a problem and returns nothing if one is
   * missing.
   */
  private Optional<String> expand(String spelt, ConfigTree.Scalar scalar) {
    try {
      return Optional.of(expansion.apply(scalar.text()));
    } catch (IllegalArgumentException wrong) {
      problem(scalar.line(), spelt + ": " + wrong.getMessage());
      return Optional.empty();
    }
  }

  private void unknown(String section, ConfigTree.Entry entry) {
    problem(
        entry.line(), path(section, entry.name()) + ": unknown key" + hint(section, entry.name()));
  }

  /**
   * Suggests the nearest name in the section, the same name in another one, or lists the section's
   * keys.
   */
  private static String hint(String section, String name) {
    List<String> here = new ArrayList<>(Keys.in(section).stream().map(Key::name).toList());
    if (section.equals(Keys.ROOT)) {
      here.addAll(Keys.SECTIONS);
      here.add(Keys.WRAPPER);
    }
    List<String> elsewhere =
        Keys.ALL.stream()
            .filter(key -> Names.normal(key.name()).equals(Names.normal(name)))
            .map(Key::path)
            .toList();
    if (!elsewhere.isEmpty()) {
      return " (did you mean " + String.join(" or ", elsewhere) + "?)";
    }
    return Names.nearest(name, here)
        .map(nearest -> " (did you mean " + nearest + "?)")
        .orElseGet(() -> " (expected: one of " + String.join(", ", here) + ")");
  }

  private void problem(int line, String text) {
    problems.add(place.apply(line) + ": " + text);
  }

  private static String path(String section, String name) {
    return section.isEmpty() ? DisplayText.text(name) : section + "." + DisplayText.text(name);
  }
}
