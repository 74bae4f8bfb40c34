package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A view of the real file system in which blocks can go bad, as they do on btrfs. Reading such a
 * block fails, and so does writing a part of it. The fault follows the file through renames and
 * links. SQLite does not use this view, and reads zeros. The view also records what is not flushed.
 */
public final class FaultyDisk extends FileSystem {

  private static final FileSystem REAL = FileSystems.getDefault();

  public final PageCache cache = new PageCache();
  public final ReadCache reads = new ReadCache();

  private final FileSystemProvider provider = new FaultyProvider(this);
  private final Map<Object, Set<Long>> badBlocks = new ConcurrentHashMap<>();

  /** Open files keep their keys from being given to other files. */
  private final List<FileChannel> spoiled = new CopyOnWriteArrayList<>();

  /** Returns the same path in this view. */
  public Path mount(Path real) {
    return (Path)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Path.class}, new Mounted(this, real));
  }

  static Path real(Path path) {
    return Proxy.isProxyClass(path.getClass())
        ? ((Mounted) Proxy.getInvocationHandler(path)).real()
        : path;
  }

  private record Mounted(FaultyDisk disk, Path real) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      if (method.getName().equals("getFileSystem")) {
        return disk;
      }
      Object[] plain = arguments == null ? new Object[0] : arguments.clone();
      Arrays.setAll(plain, i -> plain[i] instanceof Path path ? FaultyDisk.real(path) : plain[i]);
      try {
        Object result = method.invoke(real, plain);
        return result instanceof Path path ? disk.mount(path) : result;
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
    }
  }

  /** Destroys the block that has this offset. Outside this view it holds zeros. */
  public void spoil(Path file, long offset) {
    try {
      FileChannel channel = FileChannel.open(real(file), StandardOpenOption.WRITE);
      spoiled.add(channel);
      reads.clear();
      long start = offset - offset % BadBlocks.BLOCK;
      DiskFiles.write(
          channel,
          ByteBuffer.allocate((int) Math.min(BadBlocks.BLOCK, channel.size() - start)),
          start);
      badBlocks.computeIfAbsent(keyOf(file), _ -> ConcurrentHashMap.newKeySet()).add(start);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Object keyOf(Path file) throws IOException {
    return Files.readAttributes(real(file), BasicFileAttributes.class).fileKey();
  }

  /** The offsets of a file's bad blocks. */
  Set<Long> badBlocksOf(Object key) {
    return badBlocks.getOrDefault(key, Set.of());
  }

  @Override
  public void close() {
    spoiled.forEach(DiskFiles::close);
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public Path getPath(String first, String... more) {
    return mount(REAL.getPath(first, more));
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    return REAL.getPathMatcher(pattern);
  }

  @Override
  public boolean isOpen() {
    return REAL.isOpen();
  }

  @Override
  public boolean isReadOnly() {
    return REAL.isReadOnly();
  }

  @Override
  public String getSeparator() {
    return REAL.getSeparator();
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return REAL.getRootDirectories();
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return REAL.getFileStores();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return REAL.supportedFileAttributeViews();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    return REAL.getUserPrincipalLookupService();
  }

  @Override
  public WatchService newWatchService() throws IOException {
    return REAL.newWatchService();
  }
}
