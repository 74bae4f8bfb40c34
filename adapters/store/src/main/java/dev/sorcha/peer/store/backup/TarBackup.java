package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;

/**
 * A backup as a POSIX tar archive. Unpacked, it is a backup folder with the same private modes.
 *
 * <p>Only this class uses Commons Compress, which applications that embed the node do not get.
 */
final class TarBackup {

  private static final int BUFFER_BYTES = 1 << 16;
  private static final String ENCODING = StandardCharsets.UTF_8.name();

  private static final int MAGIC_BYTES = 6;

  /** A format that is recognised by its first bytes, which are given in hex, but is not read. */
  private record Packer(String name, String magic, String command) {}

  private static final List<Packer> OTHER_PACKERS =
      List.of(
          new Packer("xz", "fd377a585a00", "xz -dk"),
          new Packer("zstd", "28b52ffd", "zstd -d"),
          new Packer("bzip2", "425a683", "bzip2 -dk"),
          new Packer("lz4", "04224d18", "lz4 -d"),
          new Packer("zip", "504b0304", "unzip"),
          new Packer("7-Zip", "377abcaf271c", "7z x"));

  private TarBackup() {}

  /** Returns a target that writes an archive to the stream and leaves the stream open. */
  static BackupWriter.Target writer(OutputStream out) {
    return new Writer(out);
  }

  private static final class Writer implements BackupWriter.Target {

    private static final int PRIVATE_FILE = 0100600;
    private static final int PRIVATE_FOLDER = 040700;

    private final OutputStream out;
    private final TarArchiveOutputStream tar;
    private final Set<String> folders = new HashSet<>();
    private final FileTime now = FileTime.from(Instant.now().truncatedTo(ChronoUnit.SECONDS));

    Writer(OutputStream target) {
      out = new BufferedOutputStream(target, BUFFER_BYTES);
      tar = new TarArchiveOutputStream(out, ENCODING);
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
    }

    @Override
    public OutputStream create(String name, long bytes) throws IOException {
      for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
        if (folders.add(name.substring(0, slash))) {
          begin(name.substring(0, slash + 1), PRIVATE_FOLDER, 0);
          tar.closeArchiveEntry();
        }
      }
      begin(name, PRIVATE_FILE, bytes);
      return new OutputStream() {
        @Override
        public void write(int next) throws IOException {
          tar.write(next);
        }

        @Override
        public void write(byte[] from, int at, int length) throws IOException {
          tar.write(from, at, length);
        }

        @Override
        public void close() throws IOException {
          tar.closeArchiveEntry();
        }
      };
    }

    private void begin(String name, int mode, long bytes) throws IOException {
      TarArchiveEntry entry = new TarArchiveEntry(name);
      entry.setMode(mode);
      entry.setSize(bytes);
      entry.setModTime(now);
      tar.putArchiveEntry(entry);
    }

    @Override
    public void finish(byte[] manifest) throws IOException {
      try (OutputStream file = create(BackupManifest.FILE, manifest.length)) {
        file.write(manifest);
      }
      tar.finish();
      out.flush();
    }
  }

  /** A file of an archive, whose bytes the {@link Reader} returns next. */
  record Member(String name, long bytes) {}

  /** Reads an archive that nobody vouches for, plain or compressed with gzip. */
  static final class Reader extends InputStream {

    /** The library keeps long names and extended headers in memory, whatever their size. */
    private static final int MAX_HEADER_BYTES = 1 << 16;

    /** Programs pad an archive to their block size, which is usually 10 KiB. */
    private static final int MAX_PADDING_BYTES = 1 << 20;

    /** Entry types of GNU tar that the library has no names for. */
    private static final byte GNU_LABEL = 'V';

    private static final byte GNU_INCREMENTAL_FOLDER = 'D';

    private final String archiveName;
    private final Limited source;
    private final TarArchiveInputStream tar;
    private int entries;
    private @Nullable String firstName;

    /**
     * @param name names the archive in messages
     * @throws StoreException if another program than gzip has packed it
     */
    Reader(InputStream archive, String name) throws DamagedArchiveException, StoreException {
      archiveName = name;
      try {
        InputStream in = new BufferedInputStream(archive, BUFFER_BYTES);
        in.mark(MAGIC_BYTES);
        String magic = HexFormat.of().formatHex(in.readNBytes(MAGIC_BYTES));
        in.reset();
        for (Packer packer : OTHER_PACKERS) {
          if (magic.startsWith(packer.magic())) {
            throw new StoreException(
                "%s is packed with %s (expected: a tar archive, plain or with gzip); unpack it first with '%s'"
                    .formatted(name, packer.name(), packer.command()));
          }
        }
        boolean isCompressed = magic.startsWith("1f8b");
        source = new Limited(isCompressed ? new GZIPInputStream(in, BUFFER_BYTES) : in);
        tar = new TarArchiveInputStream(source, ENCODING);
      } catch (IOException e) {
        throw damaged(e);
      }
    }

    /**
     * Moves to the next file; empty at the end of the archive.
     *
     * @throws StoreException if the archive uses an extension of GNU tar that is not read
     */
    Optional<Member> next() throws DamagedArchiveException, StoreException {
      try {
        while (entries++ < 2 * BackupManifest.MAX_ENTRIES) {
          source.left = MAX_HEADER_BYTES;
          TarArchiveEntry entry = tar.getNextEntry();
          source.left = Long.MAX_VALUE;
          if (entry == null) {
            // Lets the program that writes into a pipe finish, and gzip compare its checksum.
            source.readNBytes(MAX_PADDING_BYTES);
            return Optional.empty();
          }
          if (!entry.isCheckSumOK()) {
            throw new DamagedArchiveException("a header has a wrong checksum");
          }
          refuseGnuExtension(entry);
          // Names begin with ./ if tar has packed the current folder.
          String name = entry.getName().replaceFirst("^\\./", "");
          if (BackupNames.isMetadata(name)) {
            continue;
          }
          firstName = firstName == null ? name : firstName;
          if (!entry.isDirectory()) {
            return Optional.of(member(name, entry));
          }
        }
        throw new DamagedArchiveException("it has too many entries");
      } catch (IOException | RuntimeException e) {
        throw damaged(e);
      }
    }

    private void refuseGnuExtension(TarArchiveEntry entry) throws StoreException {
      String option =
          switch (entry.getLinkFlag()) {
            case GNU_LABEL -> "--label";
            case GNU_INCREMENTAL_FOLDER -> "--listed-incremental";
            default -> entry.isSparse() ? "--sparse" : "";
          };
      if (!option.isEmpty()) {
        throw new StoreException(
            "%s is packed with 'tar %s' (expected: an archive without that option); unpack it first with 'tar -xf'"
                .formatted(archiveName, option));
      }
    }

    /** See {@link BackupNames#enclosingFolder}. Valid after the first {@link #next}. */
    String enclosingFolder() {
      return firstName == null ? "" : BackupNames.enclosingFolder(firstName);
    }

    private static Member member(String name, TarArchiveEntry entry)
        throws DamagedArchiveException {
      byte kind = entry.getLinkFlag();
      if (kind != TarConstants.LF_NORMAL && kind != TarConstants.LF_OLDNORM) {
        throw new DamagedArchiveException("'" + entry.getName() + "' is not a regular file");
      }
      return new Member(name, entry.getSize());
    }

    @Override
    public int read() throws DamagedArchiveException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int at, int length) throws DamagedArchiveException {
      try {
        return tar.read(into, at, length);
      } catch (IOException e) {
        throw damaged(e);
      }
    }

    private static DamagedArchiveException damaged(Exception cause) {
      return new DamagedArchiveException(
          cause.getMessage() == null ? "it ends too early" : cause.getMessage());
    }
  }

  /** Fails after a number of bytes. It skips by reading, because a pipe cannot seek. */
  private static final class Limited extends InputStream {

    private final InputStream in;
    private long left = Long.MAX_VALUE;

    Limited(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
      if (left <= 0) {
        throw new DamagedArchiveException("a header is too large");
      }
      int count = in.read(into, at, length);
      left -= Math.max(0, count);
      return count;
    }
  }
}
