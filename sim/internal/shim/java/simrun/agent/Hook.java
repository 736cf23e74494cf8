package simrun.agent;

import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A static method in package simrun.
 *
 * @param type is the simple name of its class
 * @param name is its name
 * @param descriptor has its parameters and its result
 */
record Hook(String type, String name, String descriptor) {
    void call(MethodVisitor code) {
        code.visitMethodInsn(Opcodes.INVOKESTATIC, "simrun/" + type, name, descriptor, false);
    }

    Handle handle() {
        return new Handle(Opcodes.H_INVOKESTATIC, "simrun/" + type, name, descriptor, false);
    }
}
