package dev.sorcha.peer.api.dashboard;

import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.core.model.Sha256;
import io.javalin.http.Context;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the dashboard's files, which are built from {@code web/} and committed. They hold no data
 * of a node, so every user of this machine may read them.
 */
public final class DashboardFiles {

  /** Content Security Policy: a page may load and call only this listener. */
  static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  static final String FOLDER = "/dashboard/";

  /** All served files with their types. No path can reach any other file. */
  static final Map<String, String> TYPES =
      Map.of(
          "index.html", "text/html;charset=utf-8",
          "app.js", "text/javascript;charset=utf-8",
          "connection.js", "text/javascript;charset=utf-8",
          "live.js", "text/javascript;charset=utf-8",
          "app.css", "text/css;charset=utf-8",
          "favicon.svg", "image/svg+xml");

  /** First path segments that return the page, which does its own routing. */
  private static final Set<String> PAGES =
      Set.of(
          "peers",
          "transactions",
          "outbox",
          "topology",
          "events",
          "config",
          "topics",
          "values",
          "subscribers",
          "storage",
          "targets");

  private static final String PAGE = "index.html";

  private final Map<String, Asset> assets = new HashMap<>();

  /** The page for requests through a reverse proxy: it loads its parts from there, too. */
  private final Asset prefixedPage;

  private static final class Asset {
    final byte[] bytes;
    final byte[] compressed;
    final String tag;

    Asset(byte[] bytes, byte[] compressed, String tag) {
      this.bytes = bytes;
      this.compressed = compressed;
      this.tag = tag;
    }
  }

  /**
   * @param prefix path before all others behind a reverse proxy, or empty
   */
  DashboardFiles(String prefix) {
    TYPES.keySet().forEach(name -> assets.put(name, load(name, bytes -> bytes)));
    this.prefixedPage =
        load(
            PAGE,
            bytes ->
                new String(bytes, StandardCharsets.UTF_8)
                    .replace("\"/admin/", '"' + prefix + "/admin/")
                    .getBytes(StandardCharsets.UTF_8));
  }

  public void toPeers(Context ctx) {
    ctx.redirect(HttpListener.path(ctx, "/admin/peers"));
  }

  public void serve(Context ctx) {
    String path = ctx.path().substring("/admin/".length());
    boolean isPage = PAGES.contains(path.split("/", 2)[0]);
    if (!isPage && !assets.containsKey(path)) {
      if (!readsPages(ctx)) {
        throw new ApiException(ErrorCode.NO_SUCH_PATH, ctx.path());
      }
      // A mistyped address in a browser: the page reports it and links to the other pages.
      isPage = true;
      ctx.status(404);
    }
    String name = isPage ? PAGE : path;
    Asset asset =
        name.equals(PAGE) && !HttpListener.path(ctx, "").isEmpty()
            ? prefixedPage
            : Objects.requireNonNull(assets.get(name));
    // Browsers revalidate each time and usually get a 304: a newer node has newer files.
    ctx.header("Content-Security-Policy", POLICY)
        .header("Cross-Origin-Opener-Policy", "same-origin")
        .header("Cache-Control", "no-cache")
        .header("Vary", "Accept-Encoding");
    boolean gzip = takesGzip(ctx.header("Accept-Encoding"));
    String tag = '"' + asset.tag + (gzip ? "-gzip\"" : "\"");
    ctx.header("ETag", tag);
    if (ctx.statusCode() != 404 && names(ctx.header("If-None-Match"), tag)) {
      ctx.status(304);
      return;
    }
    ctx.contentType(String.valueOf(TYPES.get(name)));
    if (gzip) {
      ctx.header("Content-Encoding", "gzip").result(asset.compressed);
    } else {
      ctx.result(asset.bytes);
    }
  }

  /**
   * Whether the request comes from an address typed in a browser: only then does it ask for HTML.
   */
  private static boolean readsPages(Context ctx) {
    String accepted = ctx.header("Accept");
    return accepted != null && accepted.contains("text/html");
  }

  /** Whether the client accepts gzip; {@code gzip;q=0} refuses it. */
  static boolean takesGzip(@Nullable String accepted) {
    for (String coding : accepted == null ? new String[0] : accepted.split(",")) {
      String[] parts = coding.strip().split("\\s*;\\s*", 2);
      if (parts[0].equalsIgnoreCase("gzip")) {
        return parts.length == 1 || !parts[1].matches("(?i)q=0(\\.0*)?");
      }
    }
    return false;
  }

  /** Whether a list of entity tags contains this one, by weak comparison (RFC 9110, 13.1.2). */
  static boolean names(@Nullable String tags, String tag) {
    for (String one : tags == null ? new String[0] : tags.split(",")) {
      String plain = one.strip();
      if (plain.equals("*") || plain.equals(tag) || plain.equals("W/" + tag)) {
        return true;
      }
    }
    return false;
  }

  private static Asset load(String name, UnaryOperator<byte[]> changed) {
    try (InputStream in = DashboardFiles.class.getResourceAsStream(FOLDER + name)) {
      if (in == null) {
        throw new IllegalStateException(FOLDER + name + " is not on the class path");
      }
      byte[] bytes = changed.apply(in.readAllBytes());
      ByteArrayOutputStream compressed = new ByteArrayOutputStream();
      try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
        gzip.write(bytes);
      }
      byte[] digest = Sha256.newDigest().digest(bytes);
      return new Asset(bytes, compressed.toByteArray(), HexFormat.of().formatHex(digest, 0, 8));
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
