using System.Text.Json;

namespace Swarm.Model;

/// <summary>What the SDK, the agent and the function host agree on (docs/design/programs.md).</summary>
internal static class FunctionCalls
{
    internal const string Plugin = "function";

    /// <summary>The program of a call. The place where it runs replaces this word by its own runtime.</summary>
    internal const string Program = "swarm-call";

    /// <summary>The last argument of a call of a Python function: the input that runs it.</summary>
    internal const string PythonHost = $"{CallKey.CodeFolder}/swarm_call.py";

    /// <summary>The variable with a folder that lasts as long as a warm Python host. It lets a call use one.</summary>
    internal const string HostVariable = "SWARM_HOST";

    /// <summary>The argument that makes <c>swarm</c> on .NET a function host.</summary>
    internal const string Verb = "call-function";

    /// <summary>The host's second argument if it takes one call after the other from its standard input.</summary>
    internal const string Serve = "--serve";

    /// <summary>The variable that describes the function.</summary>
    internal const string CallVariable = "SWARM_CALL";

    internal const string ArgumentsVariable = "SWARM_ARGUMENTS";

    /// <summary>The variable with a digest of the assemblies, or the lines that name a Python call's code.</summary>
    internal const string CodeVariable = "SWARM_CODE";

    /// <summary>The variable with the logged values that a call reads: lines of <c>BASE64 PATH</c>.</summary>
    internal const string ValuesVariable = "SWARM_VALUES";

    /// <summary>If it is set, a warm host sends a small value with its answer, and writes no file.</summary>
    internal const string AnswerVariable = "SWARM_ANSWER";

    /// <summary>Beyond this, a warm host frees its garbage after a call, and gives way to other programs.</summary>
    internal const long SmallHostBytes = 128L << 20;

    /// <summary>If it is 1, the host waits for a debugger before the call.</summary>
    internal const string DebuggerVariable = "SWARM_WAIT_FOR_DEBUGGER";

    /// <summary>What precedes the exception's type, place and message in the last line of standard error.</summary>
    internal const string Threw = "swarm: the function threw ";

    /// <summary>What precedes the exception's properties, as JSON, in the line before <see cref="Threw"/>.</summary>
    internal const string ThrewWith = "swarm: the exception has ";

    /// <summary>What precedes the warning of a successful call in the last line of standard error.</summary>
    internal const string Warned = "swarm: the call has a warning: ";

    /// <summary>The folder with the results that a call reads, in its working directory.</summary>
    internal const string Results = ".swarm-values";

    /// <summary>The folder beside a result with the large arrays and the files that it refers to.</summary>
    internal const string Attachments = "value.json.files";

    /// <summary>Whether an input's path is that of an array, which the host only reads into memory.</summary>
    internal static bool IsArray(string path) => path.Split('/') is [Results, .., Attachments, _];

    /// <summary>Whether an activity calls a function of its campaign file, with whichever plugin.</summary>
    internal static bool IsCall(ActivitySpec activity) =>
        activity.Arguments is [Program, ..] && activity.Environment.ContainsKey(CallVariable);

    /// <summary>Whether the words of a call are those of a Python function.</summary>
    internal static bool IsPython(IReadOnlyList<string> words) => words is [Program, _, PythonHost];

    /// <summary>
    /// Lets a campaign's program or a warm host optimise a method only after 28,672 calls. Most of their code runs once
    /// for each activity, which does not repay that. Hot loops are still optimised at once.
    /// </summary>
    internal static void OptimiseLate(IDictionary<string, string?> variables) =>
        variables.TryAdd("DOTNET_TC_CallCountThreshold", "0x7000");

    /// <summary>What an activity does with its function; null if it has none, or does not say.</summary>
    internal static CallMode? ModeOf(ActivitySpec activity)
    {
        try
        {
            using JsonDocument? call = IsCall(activity) ? JsonDocument.Parse(activity.Environment[CallVariable]) : null;
            return call?.RootElement is { ValueKind: JsonValueKind.Object } fields
                && fields.TryGetProperty("mode", out JsonElement name) && Enum.TryParse($"{name}", out CallMode mode)
                ? mode : null;
        }
        catch (Exception bad) when (bad is JsonException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }
}
