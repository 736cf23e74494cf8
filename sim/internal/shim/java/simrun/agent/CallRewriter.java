package simrun.agent;

import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import simrun.agent.ClassRewriter.Kind;

/** Replaces the instructions that call a native method, use a monitor, or read a field that all clients would share. */
final class CallRewriter extends MethodVisitor implements Opcodes {
    private static final String THREAD = "java/lang/Thread";
    private static final String OBJECT = "Ljava/lang/Object;";
    private static final long ONE_DAY = 86_400_000_000_000L;

    private final ClassRewriter of;
    private final String method;

    CallRewriter(MethodVisitor next, ClassRewriter of, String method) {
        super(ASM9, next);
        this.of = of;
        this.method = method;
    }

    @Override
    public void visitInsn(int operation) {
        if (operation == MONITORENTER && !of.keepsMonitors()) {
            new Hook("Monitors", "enter", "(" + OBJECT + ")V").call(mv);
        } else if (operation == MONITOREXIT && !of.keepsMonitors()) {
            super.visitInsn(POP);
            new Hook("Monitors", "exit", "()V").call(mv);
        } else {
            super.visitInsn(operation);
        }
    }

    @Override
    public void visitMethodInsn(int operation, String owner, String name, String descriptor, boolean isInterface) {
        if (of.kind == Kind.OWN) {
            new Hook("Origin", "moved", "()V").call(mv);
        } else if (of.name.equals(THREAD) && name.equals("start0")) {
            super.visitInsn(DUP);
            new Hook("Threads", "starting", "(L" + THREAD + ";)V").call(mv);
        } else if (of.name.equals("java/util/TimerThread") && owner.equals("java/util/TimerTask") && name.equals("run")) {
            super.visitInsn(DUP);
            super.visitFieldInsn(GETFIELD, owner, ClassRewriter.ORIGIN, OBJECT);
            new Hook("Origin", "adopt", "(" + OBJECT + ")V").call(mv);
        }
        boolean hashes = operation != INVOKESTATIC && name.equals("hashCode") && descriptor.equals("()I");
        Hook hook = hashes ? hashing(operation == INVOKESPECIAL, owner) : replacement(operation == INVOKESTATIC, owner, name, descriptor);
        if (hook == null) {
            super.visitMethodInsn(operation, owner, name, descriptor, isInterface);
        } else {
            hook.call(mv);
        }
    }

    /** Covers a reference such as System::nanoTime. */
    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Object[] replaced = arguments.clone();
        Type[] captured = Type.getArgumentTypes(descriptor);
        if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory") && arguments[1] instanceof Handle h) {
            Hook hook = replacement(h.getTag() == H_INVOKESTATIC, h.getOwner(), h.getName(), h.getDesc());
            if (hook != null) {
                replaced[1] = hook.handle();
                // The receiver of a reference such as monitor::notify must have exactly the type of the hook's parameter.
                System.arraycopy(Type.getArgumentTypes(hook.descriptor()), 0, captured, 0, captured.length);
            }
        }
        super.visitInvokeDynamicInsn(name, Type.getMethodDescriptor(Type.getReturnType(descriptor), captured), bootstrap, replaced);
    }

    /** Returns the hook for a call of hashCode whose result may become a token, or null. */
    private Hook hashing(boolean isOfSuper, String owner) {
        String descriptor = "(" + OBJECT + ")I";
        if (of.name.equals("java/lang/Object")) {
            return new Hook("Identity", "hashCodeInName", descriptor);
        } else if (of.kind != Kind.OWN || isOfSuper && !owner.equals("java/lang/Object")) {
            return null;
        }
        return new Hook("Identity", isOfSuper ? "identityHashCode" : "hashCode", descriptor);
    }

    /** Returns the hook for a call, or null. */
    private Hook replacement(boolean isStatic, String owner, String name, String descriptor) {
        if (of.name.equals(THREAD) && !name.equals("join")) { // its own waits are the real ones
            return null;
        }
        boolean isInherited = of.kind != Kind.JDK && Ancestry.inheritsFromThread(owner, name + descriptor);
        String callee = (isInherited ? THREAD : owner) + "." + name;
        Hook everywhere = isStatic ? ofStatic(callee, descriptor) : ofInstance(callee, "(" + OBJECT + descriptor.substring(1));
        if (everywhere != null || of.keepsMonitors() && !of.name.endsWith("/TimeUnit")) {
            return everywhere;
        }
        return isStatic ? ofStaticOutsideJdk(callee, descriptor) : ofInstanceOutsideJdk(callee, name, descriptor);
    }

    private Hook ofStatic(String callee, String descriptor) {
        return switch (callee) {
            case "java/lang/System.nanoTime" -> new Hook("Clocks", "nanoTime", descriptor);
            case "java/lang/System.currentTimeMillis" -> new Hook("Clocks", "currentTimeMillis", descriptor);
            case "jdk/internal/misc/VM.getNanoTimeAdjustment" -> new Hook("Clocks", "nanoAdjustment", descriptor);
            case "java/lang/Thread.sleep" -> new Hook(of.name.startsWith(BodyRewriter.WHEEL) ? "Wheel" : "Threads", "sleep", descriptor);
            case "java/lang/ClassLoader.getSystemClassLoader", "java/lang/ClassLoader.getSystemResource",
                "java/lang/ClassLoader.getSystemResourceAsStream" ->
                of.kind == Kind.SHARED ? null : new Hook("ClassPath", callee.substring(callee.indexOf('.') + 1), descriptor);
            default -> null;
        };
    }

    private Hook ofInstance(String callee, String descriptor) {
        return switch (callee) {
            // The JDK joins with the thread's monitor, which that thread needs for its end. The other forms call these two.
            case "java/lang/Thread.join" -> descriptor.contains(";J") ? new Hook("Threads", "join", descriptor) : null;
            case "jdk/internal/misc/Unsafe.park" -> new Hook("Threads", "park", descriptor);
            case "jdk/internal/misc/Unsafe.unpark" -> new Hook("Threads", "unpark", descriptor);
            case "java/util/concurrent/atomic/AtomicLong.getAndAdd" ->
                of.name.equals("java/util/SplittableRandom") ? new Hook("Identity", "nextSeed", descriptor) : null;
            case "java/util/concurrent/atomic/AtomicInteger.addAndGet" ->
                of.name.equals("java/util/concurrent/ThreadLocalRandom") ? new Hook("Identity", "nextProbe", descriptor) : null;
            default -> null;
        };
    }

    private Hook ofStaticOutsideJdk(String callee, String descriptor) {
        return switch (callee) {
            case "java/lang/Thread.yield", "java/lang/Thread.onSpinWait" -> new Hook("Threads", "pause", descriptor);
            case "java/lang/Thread.holdsLock" -> new Hook("Monitors", "holdsLock", descriptor);
            case "java/lang/System.getenv" -> new Hook("Identity", "getenv", descriptor);
            case "java/lang/System.identityHashCode" -> of.kind == Kind.OWN ? new Hook("Identity", "identityHashCode", descriptor) : null;
            default -> null;
        };
    }

    private static Hook ofInstanceOutsideJdk(String callee, String name, String descriptor) {
        String withReceiver = "(" + OBJECT + descriptor.substring(1);
        return switch (name + descriptor) {
            case "wait()V", "wait(J)V", "wait(JI)V" -> new Hook("Monitors", "await", withReceiver);
            case "notify()V" -> new Hook("Monitors", "signal", withReceiver);
            case "notifyAll()V" -> new Hook("Monitors", "signalAll", withReceiver);
            default -> switch (callee) {
                case "java/lang/Thread.getId", "java/lang/Thread.threadId" -> new Hook("Threads", "id", "(L" + THREAD + ";)J");
                case "java/lang/ProcessHandle.pid", "java/lang/management/RuntimeMXBean.getPid" -> new Hook("Identity", "pid", withReceiver);
                case "java/lang/management/RuntimeMXBean.getName" -> new Hook("Identity", "processName", withReceiver);
                default -> null;
            };
        };
    }

    @Override
    public void visitFieldInsn(int operation, String owner, String name, String descriptor) {
        String field = operation == GETSTATIC && !method.equals("<clinit>") ? owner + "." + name : "";
        switch (field) {
            case "java/util/ImmutableCollections.SALT32L" -> super.visitLdcInsn(1L); // it varies the order of Set.of
            case "java/util/ImmutableCollections.REVERSE" -> super.visitInsn(ICONST_0);
            case "java/util/concurrent/ForkJoinPool.common", "java/util/concurrent/CompletableFuture.ASYNC_POOL" ->
                ofClient("commonPool", owner, name, descriptor);
            case "java/util/concurrent/CompletableFuture$Delayer.delayer" -> ofClient("delayer", owner, name, descriptor);
            default -> {
                if (field.startsWith("io/netty/") && name.equals("SCHEDULE_PURGE_INTERVAL")) {
                    super.visitLdcInsn(ONE_DAY); // an idle event loop would wake once a second, and Redisson has 25
                } else {
                    super.visitFieldInsn(operation, owner, name, descriptor);
                }
            }
        }
    }

    private void ofClient(String hook, String owner, String name, String descriptor) {
        super.visitFieldInsn(GETSTATIC, owner, name, descriptor);
        new Hook("Threads", hook, "(" + OBJECT + ")" + OBJECT).call(mv);
        super.visitTypeInsn(CHECKCAST, descriptor.substring(1, descriptor.length() - 1));
    }
}
