package dev.sorcha.peer.node.embed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.node.StartException;
import java.lang.reflect.Executable;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The types that an application sees when it embeds a node. */
final class ApiTest {

  @Test
  void apiConsistsOfTheseTypes() {
    Set<String> ours = new TreeSet<>();
    Deque<Class<?>> open = new ArrayDeque<>(Set.of(EmbeddedNode.class));
    while (!open.isEmpty()) {
      Class<?> next = open.remove();
      // PublicApiTest lists the types that Peer leads to.
      if (!next.getName().startsWith("java.") && ours.add(next.getName()) && next != Peer.class) {
        types(next).flatMap(ApiTest::classes).forEach(open::add);
      }
    }

    String here = EmbeddedNode.class.getPackageName();
    Set<String> expected =
        new TreeSet<>(Set.of(StartException.class.getName(), Peer.class.getName()));
    Stream.of("Delivery", "EmbeddedNode", "EmbeddedNode$Builder", "Gap", "Receipt")
        .forEach(name -> expected.add(here + "." + name));
    assertThat(ours).isEqualTo(expected);
    assertThat(Arrays.stream(NodeException.class.getPermittedSubclasses()))
        .extracting(Class::getSimpleName)
        .containsExactlyInAnyOrder(
            "TooLarge",
            "Empty",
            "QueueFull",
            "ReadOnly",
            "DiskLow",
            "StorageError",
            "ShuttingDown",
            "CursorTooOld",
            "CursorAhead");
  }

  /** Everything that the public and protected members of a class mention. */
  private static Stream<Type> types(Class<?> type) {
    Stream<Executable> members =
        Stream.concat(
            Arrays.stream(type.getDeclaredConstructors()),
            Arrays.stream(type.getDeclaredMethods()));
    Stream<Type> mentioned =
        members
            .filter(member -> (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
            .flatMap(member ->
                Stream.of(
                        Arrays.stream(member.getGenericParameterTypes()),
                        Arrays.stream(member.getGenericExceptionTypes()),
                        member instanceof Method method
                            ? Stream.of(method.getGenericReturnType())
                            : Stream.<Type>empty())
                    .flatMap(part -> part));
    return Stream.of(
            mentioned,
            Arrays.stream(type.getFields()).map(field -> field.getGenericType()),
            Arrays.stream(type.getClasses()),
            Stream.ofNullable(type.getGenericSuperclass()),
            Arrays.stream(type.getGenericInterfaces()))
        .flatMap(part -> part);
  }

  private static Stream<Class<?>> classes(Type type) {
    return switch (type) {
      case Class<?> it ->
          Stream.of(it.isArray() ? it.getComponentType() : it)
              .filter(found -> !found.isPrimitive());
      case ParameterizedType it ->
          Stream.concat(classes(it.getRawType()), classes(it.getActualTypeArguments()));
      case GenericArrayType it -> classes(it.getGenericComponentType());
      case WildcardType it ->
          Stream.concat(classes(it.getUpperBounds()), classes(it.getLowerBounds()));
      default -> Stream.empty();
    };
  }

  private static Stream<Class<?>> classes(Type... types) {
    return Arrays.stream(types).flatMap(ApiTest::classes);
  }
}
