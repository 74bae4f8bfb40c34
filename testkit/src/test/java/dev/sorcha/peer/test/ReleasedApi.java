package dev.sorcha.peer.test;

import dev.sorcha.peer.support.Command;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiHasAccessModifier;
import japicmp.model.JApiParameter;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The public Java types of a released commit: those of the client, the embedded node and the test
 * kit, {@code PeerNode}, and every type that their signatures lead to.
 */
final class ReleasedApi {

  private static final String OURS = "dev.sorcha.peer.";
  private static final String ENTRY_POINTS =
      "dev/sorcha/peer/((client|node/embed|test)/[^/-]+|node/PeerNode)\\.class";

  /** These only break a program that implements the type. */
  private static final Set<JApiCompatibilityChangeType> NEW_ABSTRACT_METHODS =
      EnumSet.of(
          JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_TO_CLASS,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_SUPERCLASS,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  private final List<String> classPath;

  /** Each type's name, and whether a program can implement it. */
  private final Map<String, Boolean> types = new TreeMap<>();

  /** Builds the commit unless that was done before. */
  ReleasedApi(String commit) throws Exception {
    Command.of("../build/released", commit).succeed();
    try (Stream<Path> files = Files.list(Path.of("../target/released", commit))) {
      classPath = files.map(Path::toString).sorted().toList();
    }
    findTypes();
  }

  /** Returns the names of the types without the common prefix. */
  List<String> typeNames() {
    return types.keySet().stream().map(name -> name.replace(OURS, "")).toList();
  }

  private void findTypes() throws IOException, ClassNotFoundException {
    try (URLClassLoader loader = loader(withTestLibraries())) {
      Deque<Class<?>> open = new ArrayDeque<>();
      for (String name : entryPoints()) {
        open.add(Class.forName(name, false, loader));
      }
      while (!open.isEmpty()) {
        Class<?> type = open.remove();
        // A generated builder offers "with" methods through a nested type; the rest is internal.
        boolean isGenerated = type.getName().matches(".*\\wBuilder(\\$.*)?");
        if (type.getName().startsWith(OURS)
            && Signatures.isPublic(type)
            && (!isGenerated || type.getSimpleName().equals("With"))
            && types.putIfAbsent(type.getName(), !type.isSealed() && !isGenerated) == null) {
          Signatures.of(type).forEach(open::add);
          open.addAll(List.of(type.getDeclaredClasses()));
          if (type.isSealed()) {
            open.addAll(List.of(type.getPermittedSubclasses()));
          }
        }
      }
    }
  }

  /** The test kit needs JUnit, which is not among the node's libraries. */
  private List<String> withTestLibraries() {
    return Stream.concat(
            classPath.stream(), currentClassPath().stream().filter(jar -> jar.contains("junit")))
        .toList();
  }

  private List<String> entryPoints() throws IOException {
    List<String> names = new ArrayList<>();
    for (String file : classPath) {
      if (new File(file).getName().startsWith("sorcha-peer-")) {
        try (JarFile jar = new JarFile(file)) {
          jar.stream()
              .filter(entry -> entry.getName().matches(ENTRY_POINTS))
              .forEach(entry -> names.add(entry.getName().replace(".class", "").replace('/', '.')));
        }
      }
    }
    return names;
  }

  static List<String> currentClassPath() {
    return List.of(System.getProperty("java.class.path").split(File.pathSeparator));
  }

  /** Returns the changes on this class path that break a program's sources or its class files. */
  SortedSet<String> breaksIn(List<String> newClassPath) throws IOException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(withTestLibraries());
    options.setNewClassPath(newClassPath);
    JarArchiveComparator japicmp = new JarArchiveComparator(options);

    SortedSet<String> breaks = new TreeSet<>();
    for (JApiClass type : japicmp.compare(archive(classPath), archive(newClassPath))) {
      String name = type.getFullyQualifiedName();
      add(breaks, name, "", type);
      if (type.getChangeStatus() != JApiChangeStatus.REMOVED) {
        add(breaks, name, "", type.getSuperclass());
        type.getInterfaces().forEach(parent -> add(breaks, name, "", parent));
        type.getFields().stream()
            .filter(field -> !wasHidden(field))
            .forEach(field -> add(breaks, name, "." + field.getName(), field));
        type.getConstructors().forEach(one -> addBehavior(breaks, name, "", one));
        for (var method : type.getMethods()) {
          addBehavior(breaks, name, "." + method.getName(), method);
          if (!wasHidden(method)) {
            add(breaks, name, "." + method.getName(), method.getReturnType());
          }
        }
      }
    }
    return breaks;
  }

  /**
   * Returns the types whose record components, sealed cases or enum constants differ on this class
   * path. That breaks record patterns and exhaustive switches, which japicmp does not consider.
   */
  List<String> reshapedIn(List<String> newClassPath) throws IOException, ClassNotFoundException {
    List<String> reshaped = new ArrayList<>();
    try (URLClassLoader released = loader(withTestLibraries());
        URLClassLoader current = loader(newClassPath)) {
      for (String name : types.keySet()) {
        List<String> shape = shapeOf(released.loadClass(name));
        if (!shape.isEmpty() && !shape.equals(shapeOf(current.loadClass(name)))) {
          reshaped.add(name.replace(OURS, ""));
        }
      }
    }
    return reshaped;
  }

  private static List<String> shapeOf(Class<?> type) {
    if (type.isRecord()) {
      return Stream.of(type.getRecordComponents())
          .map(it -> it.getGenericType().getTypeName() + " " + it.getName())
          .toList();
    }
    if (type.isEnum()) {
      return Stream.of(type.getFields())
          .filter(Field::isEnumConstant)
          .map(Field::getName)
          .sorted()
          .toList();
    }
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).map(Class::getName).sorted().toList()
        : List.of();
  }

  /** Returns a jar with those of the released types that are on this class path. */
  private JApiCmpArchive archive(List<String> entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (URLClassLoader loader = loader(entries);
        JarOutputStream jar = new JarOutputStream(bytes)) {
      for (String name : withGeneratedInterfaces()) {
        String file = name.replace('.', '/') + ".class";
        try (InputStream content = loader.getResourceAsStream(file)) {
          if (content != null) {
            jar.putNextEntry(new JarEntry(file));
            content.transferTo(jar);
          }
        }
      }
    }
    return new JApiCmpArchive(bytes.toByteArray(), "0.0.0", "types.jar");
  }

  /** japicmp must see a record's generated interface to know that a method has moved there. */
  private Set<String> withGeneratedInterfaces() {
    Set<String> names = new TreeSet<>(types.keySet());
    types.keySet().forEach(name -> names.add(name + "Builder$With"));
    return names;
  }

  private static URLClassLoader loader(List<String> entries) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : entries) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /** japicmp also lists the members that no program could use. */
  private static boolean wasHidden(JApiHasAccessModifier member) {
    AccessModifier released = member.getAccessModifier().getOldModifier().orElse(null);
    return released == AccessModifier.PRIVATE || released == AccessModifier.PACKAGE_PROTECTED;
  }

  private void addBehavior(Set<String> breaks, String type, String name, JApiBehavior behavior) {
    if (wasHidden(behavior)) {
      return;
    }
    String member =
        behavior.getParameters().stream()
            .map(JApiParameter::getType)
            .map(parameter -> parameter.substring(parameter.lastIndexOf('.') + 1))
            .collect(Collectors.joining(", ", name + "(", ")"));
    add(breaks, type, member, behavior);
    behavior.getParameters().forEach(parameter -> add(breaks, type, member, parameter));
  }

  private void add(Set<String> breaks, String type, String member, JApiCompatibility element) {
    boolean isImplementable = types.getOrDefault(type, false);
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .filter(change -> isImplementable || !NEW_ABSTRACT_METHODS.contains(change.getType()))
        .forEach(change -> breaks.add(type.replace(OURS, "") + member + " " + change.getType()));
  }
}
