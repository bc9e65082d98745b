import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * PIT starts a new JVM for each class and after each mutant that hangs, and there runs whole test classes only to learn
 * the names of their tests. This JUnit extension skips the bodies of the tests during that search.
 */
public final class QuickDiscovery implements InvocationInterceptor {
    @Override
    public void interceptBeforeEachMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext test)
            throws Throwable {
        proceedUnlessSearching(invocation);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext test)
            throws Throwable {
        proceedUnlessSearching(invocation);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext test)
            throws Throwable {
        proceedUnlessSearching(invocation);
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext test)
            throws Throwable {
        proceedUnlessSearching(invocation);
    }

    /** The JVM that measures coverage searches in another method, and must run the tests while it does. */
    private static void proceedUnlessSearching(Invocation<Void> invocation) throws Throwable {
        if (StackWalker.getInstance().walk(frames -> frames.anyMatch(QuickDiscovery::isSearch))) {
            invocation.skip();
        } else {
            invocation.proceed();
        }
    }

    private static boolean isSearch(StackWalker.StackFrame frame) {
        return frame.getClassName().endsWith(".MutationTestMinion")
                && frame.getMethodName().equals("findTestsForTestClasses");
    }
}
