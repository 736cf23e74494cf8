package simrun;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Asks simrun before each change that may destroy a real file. The public methods are hooks. A file is a String, a File or bytes. */
public final class RealFiles {
    private static final int WRITE_ONLY = 1; // the flags of the system call open, as on each Unix
    private static final int READ_WRITE = 2;
    private static final Charset NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));
    private static final Map<String, Integer> OPENED_BY_LOADING = new ConcurrentHashMap<>(); // the flags, until simrun has allowed a write

    private RealFiles() { }

    /** Is called before a file is removed, renamed, replaced or overwritten. */
    public static void changing(Object file, String action) {
        ask(action, file, 0);
    }

    /** Is called before a FileOutputStream opens its file. */
    public static void openingStream(Object file, boolean appends) {
        if (!appends) {
            changing(file, "overwrite");
        }
    }

    /** Is called before a RandomAccessFile opens its file. Its mode has the same bit for writes as the system call. */
    public static void openingForRandomAccess(Object file, int mode) {
        opening(file, mode & READ_WRITE);
    }

    /** Is called before the system call open. */
    public static void opening(Object file, int flags) {
        if ((flags & (WRITE_ONLY | READ_WRITE)) != 0 && !ask("open", file, flags)) {
            OPENED_BY_LOADING.put(nameOf(file), flags);
        }
    }

    /** Is called before a write to an open file, whose path may be null. */
    public static void writing(Object file) {
        Integer flags = file == null ? null : OPENED_BY_LOADING.get(nameOf(file));
        if (flags != null && ask("write", file, flags)) {
            OPENED_BY_LOADING.remove(nameOf(file));
        }
    }

    /** Replaces RandomAccessFile.setLength, which changes a file without a write. */
    public static void setLength(Object file, long length) throws IOException {
        changing(Scheduler.UNSAFE.getReference(file, Scheduler.UNSAFE.objectFieldOffset(RandomAccessFile.class, "path")), "overwrite");
        ((RandomAccessFile) file).setLength(length);
    }

    /** Returns the file that has a name in an open folder, as a SecureDirectoryStream gives it. */
    public static Object inFolder(int descriptor, byte[] name) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).resolve(nameOf(name)).toString();
        } catch (IOException e) { // only Linux can name the folder
            return new UnknownFolder();
        }
    }

    private record UnknownFolder() { }

    private static String nameOf(Object file) {
        return file instanceof byte[] bytes ? new String(bytes, NAMES) : file instanceof File f ? f.getPath() : file.toString();
    }

    /** Throws unless the operation may happen. Returns false if simrun was not asked, as while code loads. */
    private static boolean ask(String operation, Object file, int flags) {
        Task t = Scheduler.me();
        if (t == null || file == null || isLoading(t)) {
            return false;
        }
        if (t.client.isDead) { // simrun does not listen while its threads unwind
            throw new Scheduler.Killed();
        }
        if (file instanceof UnknownFolder) {
            throw Link.unsupported("a change through a SecureDirectoryStream");
        }
        String path = Base64.getEncoder().encodeToString(file instanceof byte[] bytes ? bytes : nameOf(file).getBytes(NAMES));
        if (!Link.allows(Map.of("do", operation, "path", path, "flags", flags, "stack", ((Origin) Origin.capture()).stack()))) {
            throw new SecurityException(nameOf(file) + ": Operation not permitted"); // each method for files may throw this type
        }
        return true;
    }

    private static boolean isLoading(Task t) {
        return t.client.building > 0 || !t.initializers.isEmpty() || Frames.isInitializing(new Throwable().getStackTrace());
    }
}
