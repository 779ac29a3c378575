using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Results;

/// <summary>Makes the exception of a function again, from the facts of its failure.</summary>
internal static class ThrownException
{
    /// <summary>The exception; null for another failure, and if its type or a property cannot be restored.</summary>
    internal static Exception? Of(StatusFacts cause)
    {
        string[] lines = cause.Output.Split('\n');
        string start = $"{cause.Exception}{(cause.Location is "" ? "" : $" in {cause.Location}")}: ";
        string message = lines[0].StartsWith(start, StringComparison.Ordinal) ? lines[0][start.Length..] : "";
        string? line = lines.LastOrDefault(one => one.StartsWith(FunctionCalls.ThrewWith, StringComparison.Ordinal));
        return ExceptionProperties.Read(cause.Exception, message, line?[FunctionCalls.ThrewWith.Length..]);
    }
}
