package dev.sorcha.peer.net.peerport.rest;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/** The paths that the peer port serves over HTTP/1.1, for tests in other packages. */
public final class PeerRestPaths {

  private PeerRestPaths() {}

  /** Returns the paths. One that ends with a slash is followed by a hash. */
  public static List<String> all() throws IllegalAccessException {
    List<String> paths = new ArrayList<>();
    for (Field field : RestRoutes.class.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())
          && !Modifier.isPrivate(field.getModifiers())
          && field.get(null) instanceof String path
          && path.startsWith("/api/")) {
        paths.add(path);
      }
    }
    return paths;
  }
}
