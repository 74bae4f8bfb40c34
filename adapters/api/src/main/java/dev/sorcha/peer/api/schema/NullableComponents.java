package dev.sorcha.peer.api.schema;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the components of a record that are marked {@code @Nullable}. It reads the class file:
 * JSpecify is absent at run time, and reflection omits annotations whose class it cannot load.
 */
final class NullableComponents {

  private static final String NULLABLE = "Lorg/jspecify/annotations/Nullable;";

  private NullableComponents() {}

  /** Returns the names of the nullable components. */
  static Set<String> of(Class<?> record) {
    String file = "/" + record.getName().replace('.', '/') + ".class";
    try (InputStream bytes = Objects.requireNonNull(record.getResourceAsStream(file), file)) {
      return ClassFile.of().parse(bytes.readAllBytes()).findAttribute(Attributes.record()).stream()
          .flatMap(attribute -> attribute.components().stream())
          .filter(NullableComponents::isNullable)
          .map(component -> component.name().stringValue())
          .collect(Collectors.toUnmodifiableSet());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** An annotation with a target path belongs to a type argument, not to the component. */
  private static boolean isNullable(RecordComponentInfo component) {
    return component.findAttribute(Attributes.runtimeVisibleTypeAnnotations()).stream()
        .flatMap(attribute -> attribute.annotations().stream())
        .anyMatch(use ->
            use.targetPath().isEmpty() && use.annotation().className().equalsString(NULLABLE));
  }
}
