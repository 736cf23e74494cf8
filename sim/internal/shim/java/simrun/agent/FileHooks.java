package simrun.agent;

import java.util.List;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Lets the JDK's methods that change a file call {@link simrun.RealFiles} first. All of java.nio.file ends in one class. */
final class FileHooks implements Opcodes {
    private static final String DISPATCHER = "sun/nio/fs/UnixNativeDispatcher";
    private static final String CHANNEL = "sun/nio/ch/FileChannelImpl";
    private static final String RANDOM_ACCESS = "java/io/RandomAccessFile";
    static final List<String> CLASSES = List.of("java/io/File", "java/io/FileOutputStream", RANDOM_ACCESS, CHANNEL, DISPATCHER);

    private final MethodVisitor code;
    private final String owner;

    FileHooks(MethodVisitor code, String owner) {
        this.code = code;
        this.owner = owner;
    }

    /** Adds the hooks for the start of a method, if it has any. */
    void addTo(String method) {
        switch (owner + "." + method) {
            case "java/io/File.delete", "java/io/File.deleteOnExit" -> variable(0).changing("remove");
            case "java/io/File.renameTo" -> variable(0).changing("rename").variable(1).changing("replace");
            case "java/io/FileOutputStream.open" -> variable(1).with(2, "openingStream", "Z");
            case RANDOM_ACCESS + ".open" -> variable(1).with(2, "openingForRandomAccess", "I");
            case "java/io/File.mkdir", "java/io/File.createNewFile" -> variable(0).changing("create");
            case "java/io/File.setLastModified", "java/io/File.setReadOnly", "java/io/File.setReadable", "java/io/File.setWritable",
                "java/io/File.setExecutable" -> variable(0).changing("modify");
            case CHANNEL + ".truncate" -> pathField().changing("overwrite");
            case DISPATCHER + ".open" -> unixPath(0).with(1, "opening", "I");
            case DISPATCHER + ".openat" -> inFolder(0).with(2, "opening", "I");
            case DISPATCHER + ".unlink", DISPATCHER + ".rmdir" -> unixPath(0).changing("remove");
            case DISPATCHER + ".mkdir" -> unixPath(0).changing("create");
            case DISPATCHER + ".link", DISPATCHER + ".symlink" -> unixPath(1).changing("create");
            case DISPATCHER + ".chmod", DISPATCHER + ".chown" -> unixPath(0).changing("modify");
            case DISPATCHER + ".fchmodat", DISPATCHER + ".utimensat" -> unixPath(1).changing("modify");
            case DISPATCHER + ".unlinkat" -> inFolder(0).changing("remove");
            case DISPATCHER + ".rename" -> unixPath(0).changing("rename").unixPath(1).changing("replace");
            case DISPATCHER + ".renameat" -> inFolder(0).changing("rename").inFolder(2).changing("replace");
            default -> { }
        }
    }

    // These put a file on the stack.

    private FileHooks variable(int index) {
        code.visitVarInsn(ALOAD, index);
        return this;
    }

    private FileHooks pathField() {
        variable(0).code.visitFieldInsn(GETFIELD, owner, "path", "Ljava/lang/String;");
        return this;
    }

    private FileHooks unixPath(int index) {
        variable(index).code.visitMethodInsn(INVOKEVIRTUAL, "sun/nio/fs/UnixPath", "getByteArrayForSysCalls", "()[B", false);
        return this;
    }

    private FileHooks inFolder(int descriptor) {
        code.visitVarInsn(ILOAD, descriptor);
        variable(descriptor + 1);
        new Hook("RealFiles", "inFolder", "(I[B)Ljava/lang/Object;").call(code);
        return this;
    }

    // These pass it to a hook.

    private FileHooks changing(String action) {
        code.visitLdcInsn(action);
        call("changing", "Ljava/lang/String;");
        return this;
    }

    private void with(int variable, String hook, String type) {
        code.visitVarInsn(ILOAD, variable);
        call(hook, type);
    }

    private void call(String hook, String otherParameters) {
        new Hook("RealFiles", hook, "(Ljava/lang/Object;" + otherParameters + ")V").call(code);
    }
}
