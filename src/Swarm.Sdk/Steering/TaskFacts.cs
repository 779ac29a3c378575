using System.Reflection;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Tells what a program has done with a task. .NET has no public member for that, so each answer is yes if its private
/// one is missing.
/// </summary>
internal static class TaskFacts
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? s_continuation = typeof(Task).GetField("m_continuationObject", Private);

    /// <summary>Whether something waits for it now: an await, <c>WhenAny</c>, or a blocked thread.</summary>
    internal static bool IsAwaited(Task task) => s_continuation is null || s_continuation.GetValue(task) switch
    {
        List<object?> several => HasAny(several),
        var one => one is not null,
    };

    /// <summary>Whether the program has looked at its exception.</summary>
    internal static bool IsObserved(Task task) => task.IsFaulted
        && FieldOf(FieldOf(FieldOf(task, "m_contingentProperties"), "m_exceptionsHolder"), "m_isHandled") is not false;

    // The task locks its list in the same way.
    private static bool HasAny(List<object?> continuations)
    {
        lock (continuations)
        {
            return continuations.Exists(one => one is not null);
        }
    }

    private static object? FieldOf(object? owner, string name) =>
        (owner is Task ? typeof(Task) : owner?.GetType())?.GetField(name, Private)?.GetValue(owner);
}
