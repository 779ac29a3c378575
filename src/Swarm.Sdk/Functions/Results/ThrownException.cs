using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Results;

/// <summary>
/// Makes a stand-in for the exception of a function, with its type and its message. An agent has written both, so no
/// constructor of that type runs.
/// </summary>
internal static partial class ThrownException
{
    private static readonly ConstructorInfo s_withMessage = typeof(Exception).GetConstructor([typeof(string)])!;

    /// <summary>The exception; null for another failure, and for a type that this program cannot make.</summary>
    internal static Exception? Of(StatusFacts cause)
    {
        if (!PlainName().IsMatch(cause.Exception) || TypeNames.FindException(cause.Exception) is not { } type)
        {
            return null;
        }

        string start = $"{cause.Exception}{(cause.Location is "" ? "" : $" in {cause.Location}")}: ";
        string message = cause.Output.StartsWith(start, StringComparison.Ordinal) ? cause.Output[start.Length..] : "";
        try
        {
            Exception thrown = (Exception)RuntimeHelpers.GetUninitializedObject(type);
            s_withMessage.Invoke(thrown, [message]);

            // An override may need fields that only a constructor sets, and would fail each ToString.
            _ = $"{thrown.Message}{thrown}";
            return thrown;
        }
        catch (Exception unfit) when (unfit is not OutOfMemoryException)
        {
            return null;
        }
    }

    // It has no type arguments, which would name further assemblies.
    [GeneratedRegex(@"\A[\w.+<>]{1,500}\z")]
    private static partial Regex PlainName();
}
