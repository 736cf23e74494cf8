package simrun;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;

/** Asks simrun before each change of a real file. The public methods are hooks. A file is a String, a File or bytes. */
public final class RealFiles {
    private static final int READ_WRITE = 2; // of the system call open, as on each Unix
    private static final Charset NAMES = Charset.forName(System.getProperty("sun.jnu.encoding"));

    private RealFiles() { }

    /** Is called with an action of package realfiles. */
    public static void changing(Object file, String action) {
        ask(action, file, 0);
    }

    /** Is called before a FileOutputStream opens its file. */
    public static void openingStream(Object file, boolean appends) {
        changing(file, appends ? "append" : "overwrite");
    }

    /** Is called before a RandomAccessFile opens its file. Its mode has the same bit for writes as the system call. */
    public static void openingForRandomAccess(Object file, int mode) {
        opening(file, mode & READ_WRITE);
    }

    /** Is called before the system call open. */
    public static void opening(Object file, int flags) {
        if (flags != 0) { // most files are only read
            ask("open", file, flags);
        }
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

    /** Throws unless the operation may happen. */
    private static void ask(String operation, Object file, int flags) {
        Task t = Scheduler.me();
        if (t == null || file == null) {
            return;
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
    }
}
