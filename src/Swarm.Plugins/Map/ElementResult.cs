namespace Swarm.Plugins.Map;

/// <summary>The result of one map element.</summary>
/// <param name="Index">The element's number, from 0.</param>
/// <param name="Tries">How many times it was run.</param>
/// <param name="ExitCode">The exit code, or the negated signal number.</param>
/// <param name="RunMicros">The total runtime, in microseconds.</param>
/// <param name="Message">The end of the program's output.</param>
internal readonly record struct ElementResult(int Index, int Tries, int ExitCode, long RunMicros, string Message)
{
    /// <summary>Whether the element succeeded.</summary>
    internal bool IsDone => ExitCode == 0;

    /// <summary>Whether it was killed for memory. The journal's file does not keep this.</summary>
    internal bool IsOutOfMemory { get; init; }
}
