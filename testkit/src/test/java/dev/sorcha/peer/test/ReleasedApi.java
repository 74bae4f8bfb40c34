package dev.sorcha.peer.test;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.support.UpgradeNotes;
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
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * The documented Java types of the last release: the entry points of the client, the embedded node
 * and the test kit, and the types of those three packages that their signatures lead to.
 */
final class ReleasedApi {

  private static final String OURS = "dev.sorcha.peer.";
  private static final String PACKAGES = "dev\\.sorcha\\.peer\\.(client|node\\.embed|test)";
  private static final List<String> ENTRY_POINTS =
      List.of(
          "client.PeerClient",
          "client.PeerException",
          "node.embed.EmbeddedNode",
          "test.TestNetwork");

  /** These only break a program that implements the type. */
  private static final Set<JApiCompatibilityChangeType> NEW_ABSTRACT_METHODS =
      EnumSet.of(
          JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE,
          JApiCompatibilityChangeType.METHOD_NOW_ABSTRACT,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_TO_CLASS,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_SUPERCLASS,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  private final List<String> classPath;

  private final Set<String> types = new TreeSet<>();

  /** The only types that the docs tell programs to implement. */
  private final Set<String> handlers = new TreeSet<>();

  /** Programs get these from the library, and no page shows their constructors. */
  private final Set<String> results = new TreeSet<>();

  /**
   * A change that breaks a program's sources or its class files.
   *
   * @param type the name without the package, such as {@code Message.Origin}
   * @param member empty for the type itself and for its constructors
   */
  record Break(String type, String member, JApiCompatibilityChangeType change) {

    boolean isMentionedIn(UpgradeNotes notes) {
      String simpleName = type.substring(type.lastIndexOf('.') + 1);
      return member.isEmpty()
          ? notes.mention(type) || notes.mention(simpleName)
          : notes.mention(type, member);
    }

    @Override
    public String toString() {
      return "`" + type + (member.isEmpty() ? "" : "." + member) + "` " + change;
    }
  }

  /** Builds the release unless that was done before. */
  ReleasedApi() throws Exception {
    String commit = UpgradeNotes.RELEASED_COMMIT;
    Command.of(Checkout.file("build/released"), commit).succeed();
    try (Stream<Path> files = Files.list(Checkout.file("target/released/" + commit))) {
      classPath = files.map(Path::toString).sorted().toList();
    }
    findTypes();
  }

  /** Returns the names of the types without the common prefix. */
  List<String> typeNames() {
    return types.stream().map(name -> name.replace(OURS, "")).toList();
  }

  private void findTypes() throws IOException, ClassNotFoundException {
    try (URLClassLoader loader = loader(withTestLibraries())) {
      Deque<Class<?>> open = new ArrayDeque<>();
      for (String name : ENTRY_POINTS) {
        open.add(Class.forName(OURS + name, false, loader));
      }
      while (!open.isEmpty()) {
        Class<?> type = open.remove();
        if (type.getPackageName().matches(PACKAGES)
            && Signatures.isPublic(type)
            && types.add(type.getName())) {
          if (type.isAnnotationPresent(FunctionalInterface.class)) {
            handlers.add(type.getName());
          }
          if (type.isRecord() || Throwable.class.isAssignableFrom(type)) {
            results.add(type.getName());
          }
          Signatures.of(type).forEach(open::add);
          open.addAll(List.of(type.getDeclaredClasses()));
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

  static List<String> currentClassPath() {
    return List.of(System.getProperty("java.class.path").split(File.pathSeparator));
  }

  /** Returns what the types on this class path break. */
  List<Break> breaksIn(List<String> newClassPath) throws IOException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(withTestLibraries());
    options.setNewClassPath(newClassPath);
    JarArchiveComparator japicmp = new JarArchiveComparator(options);

    List<Break> breaks = new ArrayList<>();
    for (JApiClass type : japicmp.compare(archive(classPath), archive(newClassPath))) {
      String name = type.getFullyQualifiedName();
      add(breaks, name, "", type);
      if (type.getChangeStatus() != JApiChangeStatus.REMOVED) {
        add(breaks, name, "", type.getSuperclass());
        type.getInterfaces().forEach(parent -> add(breaks, name, "", parent));
        type.getFields().stream()
            .filter(field -> !wasHidden(field))
            .forEach(field -> add(breaks, name, field.getName(), field));
        if (!results.contains(name)) {
          type.getConstructors().forEach(one -> addBehavior(breaks, name, "", one));
        }
        for (var method : type.getMethods()) {
          addBehavior(breaks, name, method.getName(), method);
          if (!wasHidden(method)) {
            add(breaks, name, method.getName(), method.getReturnType());
          }
        }
      }
    }
    return breaks;
  }

  /** Returns a jar with those of the released types that are on this class path. */
  private JApiCmpArchive archive(List<String> entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (URLClassLoader loader = loader(entries);
        JarOutputStream jar = new JarOutputStream(bytes)) {
      for (String name : types) {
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

  private void addBehavior(List<Break> breaks, String type, String name, JApiBehavior behavior) {
    if (!wasHidden(behavior)) {
      add(breaks, type, name, behavior);
      behavior.getParameters().forEach(parameter -> add(breaks, type, name, parameter));
    }
  }

  private void add(List<Break> breaks, String type, String member, JApiCompatibility element) {
    String name = type.substring(type.lastIndexOf('.') + 1).replace('$', '.');
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .filter(
            change -> handlers.contains(type) || !NEW_ABSTRACT_METHODS.contains(change.getType()))
        .forEach(change -> breaks.add(new Break(name, member, change.getType())));
  }
}
