package org.jpmxcfs.bench.races;

import java.util.Arrays;
import org.jpmxcfs.bench.races.boot.MonitorWait;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Adds the calls of the scheduler that Fray's own instrumentation lacks here.
 *
 * <p>Fray learns of the start and the end of threads from a native agent that exists for x86-64
 * only. It also leaves the real clock to the JDK's own time-outs, and to {@code System::nanoTime}.
 */
final class SchedulerHooks extends ClassVisitor {
    private static final String FRAY =
            Type.getInternalName(org.pastalab.fray.runtime.Runtime.class);
    private static final String THREAD = Type.getInternalName(Thread.class);
    private static final String OBJECT = Type.getInternalName(Object.class);

    private String type = "";

    private SchedulerHooks(ClassVisitor next) {
        super(Opcodes.ASM9, next);
    }

    /** Changes a class that Fray has instrumented. */
    static byte[] addTo(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        reader.accept(new SchedulerHooks(writer), 0);
        return writer.toByteArray();
    }

    @Override
    public void visit(
            int version, int access, String name, String generic, String parent, String[] others) {
        type = name;
        super.visit(version, access, name, generic, parent, others);
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, String generic, String[] exceptions) {
        MethodVisitor next = super.visitMethod(access, name, descriptor, generic, exceptions);
        return new Calls(type.equals(THREAD) ? new ThreadLife(name, next) : next);
    }

    private static void callFray(MethodVisitor code, String method, String descriptor) {
        code.visitMethodInsn(Opcodes.INVOKESTATIC, FRAY, method, descriptor, false);
    }

    /** Redirects waits for a monitor, and the monotonic clock. */
    private static final class Calls extends MethodVisitor {
        Calls(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitMethodInsn(
                int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (name.equals("wait") && descriptor.equals("(J)V")) {
                String waits = Type.getInternalName(MonitorWait.class);
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC, waits, "await", "(L" + OBJECT + ";J)V", false);
            } else if (isClock(owner, name)) {
                callFray(mv, "onNanoTime", descriptor);
            } else {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            }
        }

        @Override
        public void visitInvokeDynamicInsn(
                String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] changed = Arrays.stream(arguments).map(Calls::simulated).toArray();
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, changed);
        }

        private static Object simulated(Object argument) {
            return argument instanceof Handle method && isClock(method.getOwner(), method.getName())
                    ? new Handle(Opcodes.H_INVOKESTATIC, FRAY, "onNanoTime", "()J", false)
                    : argument;
        }

        private static boolean isClock(String owner, String name) {
            return owner.equals("java/lang/System") && name.equals("nanoTime");
        }
    }

    /** Reports that a thread begins and ends. It must not override {@code run}. */
    private static final class ThreadLife extends MethodVisitor {
        private final String method;

        ThreadLife(String method, MethodVisitor next) {
            super(Opcodes.ASM9, next);
            this.method = method;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (method.equals("run")) {
                callFray(mv, "onThreadRun", "()V");
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.RETURN && method.equals("exit")) { // its last code
                callFray(mv, "onThreadEnd", "()V");
            }
            super.visitInsn(opcode);
        }
    }
}
