namespace Swarm.Model;

/// <summary>
/// Leftovers are the files that an attempt has made, and that have not become outputs. This class has what agents,
/// workers, function hosts and clients agree on, and words the warning.
/// </summary>
internal static class Leftovers
{
    /// <summary>The folder in a working directory to which a map moves what each of its calls has left.</summary>
    internal const string Folder = ".swarm-left";

    /// <summary>The file with the names of some leftovers for which there was no room, one on each line.</summary>
    internal const string DroppedList = $"{Folder}/.dropped";

    /// <summary>How many files a warning names.</summary>
    internal const int MaxNamed = 5;

    /// <summary>How long an agent keeps them at most.</summary>
    internal const int LifetimeDays = 7;

    /// <summary>An attempt before the last has the folder ACTIVITY, this text and its number.</summary>
    internal const string AttemptInfix = ".attempt-";

    private const int MaxNameLength = 80;

    /// <summary>
    /// Whether an activity's leftovers deserve a warning. One that declares outputs has said what it wants to keep.
    /// </summary>
    internal static bool MatterFor(ActivitySpec activity) =>
        activity.Plugin == FunctionCalls.Plugin || FunctionCalls.IsCall(activity) || EngineProjects.IsProject(activity)
        || (activity.OutputPatterns.Count == 0 && activity.Outputs.All(output => IsLog(activity, output)));

    /// <summary>Whether a file or folder of this name is no leftover, because tools keep their state in such.</summary>
    internal static bool IsIgnored(string name) => name is ['.', ..] or "__pycache__";

    /// <summary>The warning of an activity, which is one line.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="names">The names of the leftovers that exist, sorted.</param>
    /// <param name="dropped">The names of some that do not exist any more.</param>
    /// <param name="isKept">Whether those that exist can be fetched.</param>
    internal static string WarningOf(
        ActivitySpec activity, IReadOnlyList<string> names, IReadOnlyList<string> dropped, bool isKept)
    {
        string remedy = activity switch
        {
            _ when ProgramActivity.Is(activity) => "write it inside the program's folder",
            _ when FunctionCalls.IsCall(activity) => ResultAdvice.ForFunction(activity),
            _ when EngineProjects.IsProject(activity) => "write it inside the project's folder",
            _ when EngineProjects.IsEngine(activity.Plugin) => $"add .Writes(NAME), or {EngineProjects.Advice}",
            _ => ResultAdvice.ForCommand(activity),
        };
        string lack = names.Count > 0 && dropped.Count > 0 ? $". There was no room for {Quote(dropped)}" : "";
        return $"it left files that are not outputs: {Quote(names.Count > 0 ? names : dropped)}. "
            + $"To keep a file, {remedy}{lack}"
            + (isKept ? $". They stay for up to {LifetimeDays} days" : ". They were deleted");
    }

    /// <summary>The arguments of <c>swarm</c> that download a campaign's leftovers.</summary>
    internal static string FetchArguments(string campaign) => $"data get {campaign} leftovers/{campaign} --leftovers";

    /// <summary>The line with that command, to which a client appends the flag that selects its agent.</summary>
    internal static string FetchLine(string campaign) => $"fetch those files now: swarm {FetchArguments(campaign)}";

    private static bool IsLog(ActivitySpec activity, DataRef output) =>
        StepLogs.NamesOf(activity).Contains(output.BaseName)
        || (activity.StandardError is { } error && error != activity.StandardOutput
            && RefPath.BaseName(error) == output.BaseName);

    private static string Quote(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MaxNamed).Select(name => $"'{Printable.Of(name, MaxNameLength)}'"))
        + (names.Count > MaxNamed ? " and more" : "");
}
