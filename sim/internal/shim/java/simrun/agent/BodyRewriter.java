package simrun.agent;

import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import simrun.agent.ClassRewriter.Kind;

/** Adds hooks to the start and the end of a method. */
final class BodyRewriter extends MethodVisitor implements Opcodes {
    static final String WHEEL = "io/netty/util/HashedWheelTimer";
    private static final String OBJECT = "Ljava/lang/Object;";
    private static final String THREAD = "Ljava/lang/Thread;";
    private static final String STRING = "Ljava/lang/String;";
    private static final String ATOMIC = "java/util/concurrent/atomic/AtomicLong";
    private static final int EXTRA_STACK = 8;

    private final ClassRewriter of;
    private final String method; // with its descriptor
    private final boolean isStatic;
    private final boolean locks;
    private final Label start = new Label();
    private Hook last; // runs on each way out; may be null

    BodyRewriter(MethodVisitor next, ClassRewriter of, String method, boolean isStatic, boolean locks) {
        super(ASM9, next);
        this.of = of;
        this.method = method;
        this.isStatic = isStatic;
        this.locks = locks;
    }

    private void call(String type, String name, String descriptor) {
        new Hook(type, name, descriptor).call(mv);
    }

    private void load(int variable) {
        mv.visitVarInsn(ALOAD, variable);
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (method.equals("run()V") && !isStatic) {
            call("Threads", "running", "()V");
        }
        if (of.kind != Kind.OWN) {
            replaceBody();
            new FileHooks(mv, of.name).addTo(method.substring(0, method.indexOf('(')));
            carryOrigin();
        }
        if (locks) {
            if (isStatic) {
                mv.visitLdcInsn(Type.getObjectType(of.name));
            } else {
                load(0);
            }
            call("Monitors", "enter", "(" + OBJECT + ")V");
            last = new Hook("Monitors", "exit", "()V");
        } else if (of.kind != Kind.OWN && method.equals("<clinit>()V")) {
            mv.visitLdcInsn(of.name);
            call("Statics", "initializing", "(" + STRING + ")V");
            last = new Hook("Statics", "initialized", "()V");
        }
        mv.visitLabel(start);
    }

    /** Lets a hook do the work of a method, if it can. */
    private void replaceBody() {
        switch (of.name + "." + method) {
            case "java/lang/Thread.interrupt()V" -> {
                load(0);
                call("Threads", "interrupt", "(" + THREAD + ")Z");
                returnIfTrue(null, 0, RETURN);
            }
            case "java/lang/Thread.isInterrupted()Z" -> {
                load(0);
                call("Threads", "isInterrupted", "(" + THREAD + ")Z");
                returnIfTrue(new Hook("Threads", "isInterrupted", "(" + THREAD + ")Z"), 0, IRETURN);
            }
            case "java/lang/Thread.getState()Ljava/lang/Thread$State;" -> {
                load(0);
                call("Threads", "awaitsBaton", "(" + THREAD + ")Z");
                returnIfTrue(new Hook("Threads", "state", "(" + THREAD + ")Ljava/lang/Thread$State;"), 0, ARETURN);
            }
            case "java/util/concurrent/FutureTask.setException(Ljava/lang/Throwable;)V" -> {
                load(1);
                call("Exceptions", "report", "(Ljava/lang/Throwable;)V");
            }
            case "java/util/Random.next(I)I" -> {
                loadSeed();
                mv.visitMethodInsn(INVOKEVIRTUAL, ATOMIC, "get", "()J", false);
                call("Identity", "isUnseeded", "(J)Z");
                returnIfTrue(new Hook("Identity", "next", "(I)I"), 1, IRETURN);
            }
            case "java/util/concurrent/ThreadLocalRandom.nextSeed()J" -> returnIfSimulated(new Hook("Identity", "nextLong", "()J"), LRETURN);
            case "java/security/SecureRandom.nextBytes([B)V" -> returnIfSimulated(new Hook("Identity", "nextBytes", "([B)V"), RETURN);
            case "java/security/SecureRandom.generateSeed(I)[B" -> returnIfSimulated(new Hook("Identity", "seedBytes", "(I)[B"), ARETURN);
            case "java/lang/Runtime.addShutdownHook(" + THREAD + ")V" -> returnIfSimulated(null, RETURN);
            case "java/lang/Runtime.exit(I)V", "java/lang/Runtime.halt(I)V" -> {
                mv.visitVarInsn(ILOAD, 1);
                call("Guards", "exit", "(I)V");
            }
            case "java/net/InetAddress.getLocalHost()Ljava/net/InetAddress;" ->
                returnIfSimulated(new Hook("Identity", "localHost", "()Ljava/net/InetAddress;"), ARETURN);
            case "java/net/InetAddress.getAllByName(" + STRING + ")[Ljava/net/InetAddress;" -> lookUp("addressArray", 0);
            default -> replaceBodyByName();
        }
    }

    /** Is {@link #replaceBody} for methods whose parameters vary between versions. */
    private void replaceBodyByName() {
        switch (of.name + "." + method.substring(0, method.indexOf('('))) {
            case "java/io/File.mkdir", "java/io/File.createNewFile", "java/nio/file/Files.createFile",
                "java/nio/file/Files.createDirectory", "java/nio/file/Files.newOutputStream" -> {
                load(0);
                call("Guards", "creating", "(" + OBJECT + ")V");
            }
            case "java/lang/ProcessImpl.start" -> call("Guards", "startChild", "()V");
            case "java/nio/channels/spi/AsynchronousChannelProvider.provider" -> call("Guards", "openAsynchronousSocket", "()V");
            case "io/netty/resolver/DefaultHostsFileEntriesResolver.address" -> lookUp("address", 1);
            case "io/netty/resolver/DefaultHostsFileEntriesResolver.addresses" -> lookUp("addressList", 1);
            default -> { }
        }
    }

    private void lookUp(String hook, int host) {
        load(host);
        call("Identity", "isName", "(" + STRING + ")Z");
        returnIfTrue(new Hook("Identity", hook, "(" + STRING + method.substring(method.indexOf(')'))), host, ARETURN);
    }

    private void loadSeed() {
        load(0);
        mv.visitFieldInsn(GETFIELD, of.name, "seed", "L" + ATOMIC + ";");
    }

    private void returnIfSimulated(Hook result, int returns) {
        call("Identity", "isSimulated", "()Z");
        returnIfTrue(result, 1, returns);
    }

    /** Returns if the stack has true. The hook may be null, and may take one variable. */
    private void returnIfTrue(Hook result, int variable, int returns) {
        Label otherwise = new Label();
        mv.visitJumpInsn(IFEQ, otherwise);
        if (result != null) {
            for (Type parameter : Type.getArgumentTypes(result.descriptor())) {
                mv.visitVarInsn(parameter.getOpcode(ILOAD), variable);
            }
            result.call(mv);
        }
        mv.visitInsn(returns);
        mv.visitLabel(otherwise);
        mv.visitFrame(F_SAME, 0, null, 0, null);
        mv.visitInsn(NOP); // the method's own code may begin with a frame
    }

    /** Lets a task run with the origin of the code that made it. */
    private void carryOrigin() {
        String name = method.substring(0, method.indexOf('('));
        switch (of.name + "." + name) {
            case "java/util/concurrent/ForkJoinTask.doExec", "java/util/concurrent/FutureTask.run", "java/util/concurrent/FutureTask.runAndReset",
                "java/util/concurrent/CompletableFuture$AsyncRun.run", "java/util/concurrent/CompletableFuture$AsyncSupply.run",
                "io/netty/util/concurrent/PromiseTask.run", "io/netty/util/concurrent/ScheduledFutureTask.run",
                WHEEL + "$HashedWheelTimeout.expire" -> withOrigin("adopt");
            case "io/netty/util/concurrent/SingleThreadEventExecutor.addTask" -> wrapTask("carry");
            case "java/util/concurrent/ThreadPoolExecutor.execute" -> wrapTask("carryIfPlain");
            case "org/redisson/renewal/RenewalTask.run", "org/redisson/client/handler/PingConnectionHandler.sendPing" ->
                call("Origin", "share", "()V");
            default -> {
                if (of.name.startsWith("java/util/concurrent/CompletableFuture$") && name.equals("tryFire")) {
                    withOrigin("enter");
                    last = new Hook("Origin", "leave", "()V");
                } else if (ClassRewriter.PUBLISHERS.contains(of.name) && name.equals("subscribe")) {
                    withOrigin("enterLines");
                    last = new Hook("Origin", "leave", "()V");
                }
            }
        }
    }

    private void withOrigin(String hook) {
        load(0);
        mv.visitFieldInsn(GETFIELD, of.name, ClassRewriter.ORIGIN, OBJECT);
        call("Origin", hook, "(" + OBJECT + ")V");
    }

    private void wrapTask(String hook) {
        load(1);
        call("Origin", hook, "(Ljava/lang/Runnable;)Ljava/lang/Runnable;");
        mv.visitVarInsn(ASTORE, 1);
    }

    @Override
    public void visitInsn(int operation) {
        if (operation >= IRETURN && operation <= RETURN) {
            beforeReturn();
        }
        super.visitInsn(operation);
    }

    private void beforeReturn() {
        if (last != null) {
            last.call(mv);
        }
        if (method.startsWith("<init>") && of.hasOrigin()) {
            load(0);
            call("Origin", "capture", "()" + OBJECT);
            mv.visitFieldInsn(PUTFIELD, of.name, ClassRewriter.ORIGIN, OBJECT);
        } else if (of.kind == Kind.OWN && method.startsWith("lock()L")) {
            call("Origin", "returningLock", "()V");
        } else if (of.name.equals("java/util/Random") && method.equals("<init>()V")) {
            loadSeed();
            call("Identity", "markUnseeded", "(L" + ATOMIC + ";)V");
        } else if (of.name.equals("java/lang/Thread") && method.equals("exit()V")) {
            call("Threads", "ended", "()V");
        } else if (of.name.equals(WHEEL) && method.startsWith("newTimeout(")) {
            mv.visitInsn(DUP);
            load(0);
            mv.visitFieldInsn(GETFIELD, WHEEL, "workerThread", THREAD);
            load(0);
            mv.visitFieldInsn(GETFIELD, WHEEL, "tickDuration", "J");
            mv.visitVarInsn(LLOAD, 2);
            load(4);
            call("Wheel", "added", "(" + OBJECT + THREAD + "JJLjava/util/concurrent/TimeUnit;)V");
        }
    }

    @Override
    public void visitMaxs(int stack, int locals) {
        if (last != null) {
            Label handler = new Label();
            mv.visitLabel(handler);
            mv.visitTryCatchBlock(start, handler, handler, null);
            if (of.hasFrames) {
                mv.visitFrame(F_FULL, 0, null, 1, new Object[] {"java/lang/Throwable"});
            }
            last.call(mv);
            mv.visitInsn(ATHROW);
        }
        super.visitMaxs(stack + EXTRA_STACK, locals);
    }
}
