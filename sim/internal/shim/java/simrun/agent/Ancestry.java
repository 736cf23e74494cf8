package simrun.agent;

import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import simrun.ClassPath;

/** Finds the methods of Thread behind calls that name a subclass. It reads class files, because an agent must not load classes. */
final class Ancestry extends ClassVisitor {
    private static final String THREAD = "java/lang/Thread";
    private static final List<String> REPLACED = List.of(
        "sleep(J)V", "sleep(JI)V", "sleep(Ljava/time/Duration;)V", "yield()V", "onSpinWait()V", "holdsLock(Ljava/lang/Object;)Z",
        "join(J)V", "join(JI)V", "getId()J", "threadId()J");

    private final String method;
    private boolean isDeclared;

    private Ancestry(String method) {
        super(Opcodes.ASM9);
        this.method = method;
    }

    /** Reports whether a class has a method, given with its descriptor, from Thread. */
    static boolean inheritsFromThread(String type, String method) {
        if (!REPLACED.contains(method)) {
            return false;
        }
        byte[] bytes = ClassPath.classFile(type);
        if (bytes == null) {
            return type.equals(THREAD) || type.equals("java/util/concurrent/ForkJoinWorkerThread");
        }
        ClassReader reader = new ClassReader(bytes);
        Ancestry search = new Ancestry(method);
        reader.accept(search, ClassReader.SKIP_CODE);
        return !search.isDeclared && inheritsFromThread(reader.getSuperName(), method);
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        isDeclared |= method.equals(name + descriptor);
        return null;
    }
}
