package simrun.agent;

import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import simrun.Statics;

/** Changes the members of one class. */
final class ClassRewriter extends ClassVisitor implements Opcodes {
    /** Whose class it is. */
    enum Kind { JDK, SHARED, OWN }

    /** The field in which a task has its {@link simrun.Origin}. */
    static final String ORIGIN = "simrun$origin";
    static final List<String> TASKS = List.of(
        "java/util/concurrent/ForkJoinTask", "java/util/concurrent/FutureTask", "java/util/TimerTask",
        "io/netty/util/concurrent/PromiseTask", "io/netty/util/HashedWheelTimer$HashedWheelTimeout");
    /** These send the reactive requests of Spring and Lettuce, when the line that built them has left the stack. */
    static final List<String> PUBLISHERS = List.of(
        "reactor/core/publisher/FluxUsingWhen", "reactor/core/publisher/MonoUsingWhen", "io/lettuce/core/RedisPublisher");

    /** Each client has all static fields of these shared classes for itself, because they own threads or generators. */
    private static final List<String> SINGLETONS = List.of(
        "io/netty/util/concurrent/GlobalEventExecutor", "org/apache/commons/pool2/impl/EvictionTimer",
        "reactor/core/scheduler/Schedulers", "org/redisson/connection/ServiceManager",
        "kotlinx/coroutines/Dispatchers", "kotlinx/coroutines/DefaultExecutor", "kotlinx/coroutines/DefaultExecutorKt",
        "kotlinx/coroutines/scheduling/DefaultScheduler", "kotlinx/coroutines/scheduling/DefaultIoScheduler");
    /** In the packages that talk to Redis, it also has each static field that can change. */
    private static final List<String> REDIS_PACKAGES = List.of(
        "org/redisson/", "io/lettuce/", "redis/clients/", "org/springframework/integration/redis/", "org/springframework/data/redis/");
    private static final List<String> CHANGING_TYPES = List.of("Ljava/util/concurrent/", "Ljava/util/Timer;", "Ljava/util/Map;");

    final Kind kind;
    final String name;
    final boolean hasFrames;
    private final List<String> ownFields = new ArrayList<>(); // of each client
    private boolean hasInitializer;

    private ClassRewriter(ClassReader reader, ClassWriter writer, Kind kind) {
        super(ASM9, writer);
        this.kind = kind;
        name = reader.getClassName();
        final int versionOffset = 6;
        hasFrames = reader.readShort(versionOffset) >= V1_6;
        boolean mayHaveState = SINGLETONS.contains(name) || Agent.startsWithAny(name, REDIS_PACKAGES);
        if (kind == Kind.SHARED && mayHaveState && (reader.getAccess() & (ACC_INTERFACE | ACC_ENUM)) == 0) {
            reader.accept(new StateFinder(), ClassReader.SKIP_CODE);
        }
    }

    static byte[] rewrite(byte[] bytes, Kind kind) {
        ClassReader reader = new ClassReader(bytes);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(new ClassRewriter(reader, writer, kind), 0);
        return writer.toByteArray();
    }

    private final class StateFinder extends ClassVisitor {
        StateFinder() {
            super(ASM9);
        }

        @Override
        public FieldVisitor visitField(int access, String field, String type, String signature, Object constant) {
            boolean isUpdater = type.endsWith("FieldUpdater;");
            boolean changes = (access & ACC_FINAL) == 0 || Agent.startsWithAny(type, CHANGING_TYPES) && !isUpdater;
            if ((access & (ACC_STATIC | ACC_SYNTHETIC)) == ACC_STATIC && constant == null && (changes || SINGLETONS.contains(name))) {
                ownFields.add(field);
            }
            return null;
        }
    }

    /** The hooks load class constants, which need the format of Java 5. */
    @Override
    public void visit(int version, int access, String type, String signature, String parent, String[] interfaces) {
        boolean isOlder = (short) version < V1_5;
        int staleFlags = isOlder && (access & ACC_INTERFACE) != 0 ? ACC_SUPER : 0; // that format forbids it
        super.visit(isOlder ? V1_5 : version, access & ~staleFlags, type, signature, parent, interfaces);
    }

    boolean hasOrigin() {
        return TASKS.contains(name) || PUBLISHERS.contains(name);
    }

    /** The JDK holds its own monitors only for moments, except in a timer. */
    boolean keepsMonitors() {
        return kind == Kind.JDK && !name.startsWith("java/util/Timer");
    }

    @Override
    public FieldVisitor visitField(int access, String field, String type, String signature, Object constant) {
        boolean isWrittenAgain = !ownFields.isEmpty() && (access & ACC_STATIC) != 0;
        return super.visitField(isWrittenAgain ? access & ~ACC_FINAL : access, field, type, signature, constant);
    }

    @Override
    public MethodVisitor visitMethod(int access, String method, String type, String signature, String[] thrown) {
        boolean runsForEachClient = !ownFields.isEmpty() && method.equals("<clinit>");
        hasInitializer |= runsForEachClient;
        String newName = runsForEachClient ? Statics.INITIALIZER : method;
        boolean locks = !keepsMonitors() && (access & (ACC_SYNCHRONIZED | ACC_NATIVE)) == ACC_SYNCHRONIZED;
        int newAccess = (locks ? access & ~ACC_SYNCHRONIZED : access) | (runsForEachClient ? ACC_SYNTHETIC : 0);
        MethodVisitor next = super.visitMethod(newAccess, newName, type, signature, thrown);
        return new CallRewriter(new BodyRewriter(next, this, newName + type, (access & ACC_STATIC) != 0, locks), this, newName);
    }

    @Override
    public void visitEnd() {
        if (hasOrigin()) {
            super.visitField(ACC_PUBLIC | ACC_TRANSIENT | ACC_SYNTHETIC, ORIGIN, "Ljava/lang/Object;", null, null).visitEnd();
        }
        if (!ownFields.isEmpty()) {
            if (!hasInitializer) {
                finish(super.visitMethod(ACC_STATIC | ACC_SYNTHETIC, Statics.INITIALIZER, "()V", null, null));
            }
            MethodVisitor code = super.visitMethod(ACC_STATIC, "<clinit>", "()V", null, null);
            code.visitLdcInsn(Type.getObjectType(name));
            code.visitLdcInsn(String.join(" ", ownFields));
            new Hook("Statics", "register", "(Ljava/lang/Class;Ljava/lang/String;)V").call(code);
            finish(code);
        }
        super.visitEnd();
    }

    private static void finish(MethodVisitor code) {
        code.visitInsn(RETURN);
        code.visitMaxs(2, 0);
        code.visitEnd();
    }
}
