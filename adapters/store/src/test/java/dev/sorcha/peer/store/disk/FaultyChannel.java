package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Set;

/** An open file of a {@link FaultyDisk}. */
final class FaultyChannel extends FileChannel {

  private final FileChannel file;
  private final FaultyDisk disk;
  private final Object key;
  private final PageCache.Inode inode;

  FaultyChannel(FileChannel file, FaultyDisk disk, Object key, PageCache.Inode inode) {
    this.file = file;
    this.disk = disk;
    this.key = key;
    this.inode = inode;
    disk.reads.forget(key);
  }

  private void beforeRead(long at, long length) throws IOException {
    for (long block : disk.badBlocksOf(key)) {
      if (Math.max(at, block)
          < Math.min(file.size(), Math.min(at + length, block + BadBlocks.BLOCK))) {
        throw new IOException("Input/output error (simulated)");
      }
    }
  }

  /** A block that is replaced as a whole need not be read, and is sound afterwards. */
  private void beforeChange(long from, long to) throws IOException {
    disk.reads.forget(key);
    Set<Long> bad = disk.badBlocksOf(key);
    for (long block : Set.copyOf(bad)) {
      if (block >= file.size() || (from <= block && block + BadBlocks.BLOCK <= to)) {
        bad.remove(block);
      } else if (from < block + BadBlocks.BLOCK && block < to) {
        throw new IOException("Input/output error (simulated)");
      }
    }
    disk.cache.beforeWrite(inode, file.size(), from, to);
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    beforeRead(position(), into.remaining());
    return file.read(into);
  }

  @Override
  public int read(ByteBuffer into, long at) throws IOException {
    beforeRead(at, into.remaining());
    return disk.reads.read(file, key, into, at);
  }

  @Override
  public long read(ByteBuffer[] into, int offset, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    beforeChange(position(), position() + from.remaining());
    return file.write(from);
  }

  @Override
  public int write(ByteBuffer from, long at) throws IOException {
    beforeChange(at, at + from.remaining());
    return file.write(from, at);
  }

  @Override
  public long write(ByteBuffer[] from, int offset, int length) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileChannel truncate(long size) throws IOException {
    if (size < size()) {
      beforeChange(size, Long.MAX_VALUE);
    }
    file.truncate(size);
    return this;
  }

  @Override
  public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
    beforeRead(at, Math.min(count, size()));
    return file.transferTo(at, count, target);
  }

  @Override
  public long transferFrom(ReadableByteChannel source, long at, long count) throws IOException {
    disk.cache.beforeWrite(inode, file.size(), at, at + count);
    disk.reads.forget(key);
    return file.transferFrom(source, at, count);
  }

  @Override
  public long position() throws IOException {
    return file.position();
  }

  @Override
  public FileChannel position(long at) throws IOException {
    file.position(at);
    return this;
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public void force(boolean metadata) throws IOException {
    file.force(metadata);
    disk.cache.onFlush(inode);
  }

  @Override
  public MappedByteBuffer map(MapMode mode, long at, long size) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileLock lock(long at, long size, boolean shared) throws IOException {
    return file.lock(at, size, shared);
  }

  @Override
  public FileLock tryLock(long at, long size, boolean shared) throws IOException {
    return file.tryLock(at, size, shared);
  }

  @Override
  protected void implCloseChannel() throws IOException {
    disk.reads.forget(key);
    file.close();
  }
}
