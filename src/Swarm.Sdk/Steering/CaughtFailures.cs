using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Tells whether the program has handled the failure of a step. That the exception was thrown is not enough: an async
/// method stores it in its task, which the program may ignore, and <c>WhenAll</c> throws only the first of several.
/// </summary>
internal static class CaughtFailures
{
    private static readonly AsyncLocal<Exception> s_lastThrown = new();

    static CaughtFailures() => AppDomain.CurrentDomain.FirstChanceException += OnThrown;

    /// <summary>The last exception that was thrown in the calling branch of the program.</summary>
    internal static Exception? LastThrown => s_lastThrown.Value;

    /// <summary>Makes sure that all exceptions are seen from now on.</summary>
    internal static void Watch() => RuntimeHelpers.RunClassConstructor(typeof(CaughtFailures).TypeHandle);

    /// <summary>Whether the program has caught that very exception, or has read it from its task.</summary>
    internal static bool Include(StepException failure) =>
        failure.WasRead || IsCaught(failure) || (failure.Wrapper is { } wrapper && IsCaught(wrapper));

    private static void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        s_lastThrown.Value = thrown.Exception;

        // 'Result' and 'Wait' wrap a failure.
        if (thrown.Exception is AggregateException wrapper)
        {
            foreach (StepException failure in wrapper.InnerExceptions.OfType<StepException>())
            {
                failure.Wrapper = wrapper;
            }
        }
    }

    // A stack trace ends at the frame that has caught its exception.
    private static bool IsCaught(Exception thrown)
    {
        if (new StackTrace(thrown).GetFrames() is not [.., var last] || last.GetMethod() is not { } method
            || method.Module.Name.StartsWith("System.", StringComparison.Ordinal))
        {
            return false;
        }

        int at = last.GetILOffset();
        int clauses = method.GetMethodBody()?.ExceptionHandlingClauses.Count(clause =>
            (at == StackFrame.OFFSET_UNKNOWN || (clause.TryOffset <= at && at < clause.TryOffset + clause.TryLength))
            && (clause.Flags == ExceptionHandlingClauseOptions.Filter
                || (clause.Flags == ExceptionHandlingClauseOptions.Clause
                    && clause.CatchType!.IsInstanceOfType(thrown))))
            ?? 0;

        // The compiler puts one clause around the whole of an async method.
        return clauses > (method.DeclaringType?.IsAssignableTo(typeof(IAsyncStateMachine)) == true ? 1 : 0);
    }
}
