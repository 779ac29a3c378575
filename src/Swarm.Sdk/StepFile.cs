using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk;

/// <summary>
/// A file or folder that a step writes. In the script of <see cref="StepBuilder.Bash"/> it stands for its name, and
/// declares the output. <c>using static Swarm.Sdk.StepFile;</c> lets a script say <c>{Out("x.bam")}</c>.
/// </summary>
public sealed class StepFile
{
    internal const string Marker = "step-file://";

    private StepFile(string name, string? resultPath, bool isLog) =>
        (Name, ResultPath, IsLog) = (name, resultPath, isLog);

    /// <summary><c>@agentdir</c>: the campaign's folder on the agent that runs the step.</summary>
    public static StepFolder AgentDir { get; } = new("@agentdir");

    /// <summary><c>@workingdir</c>: the step's working directory; see <see cref="Activity.WorksIn"/>.</summary>
    public static StepFolder WorkingDir { get; } = new("@workingdir");

    /// <summary><c>@outputdir</c>: where the step leaves its outputs; see <see cref="Activity.LeavesIn"/>.</summary>
    public static StepFolder OutputDir { get; } = new("@outputdir");

    /// <summary>Its name in the working directory, and among the activity's outputs.</summary>
    public string Name { get; }

    /// <summary>The full path to write, inside a function that takes or captures it.</summary>
    /// <exception cref="SwarmException">It is read outside such a function.</exception>
    public string Path => FileConverter.Require(StagedPath);

    internal string? ResultPath { get; }

    internal bool IsLog { get; }

    private string? StagedPath { get; init; }

    /// <summary>An output for later steps. It is a result only if none of them reads it.</summary>
    /// <param name="name">Its name, without a folder.</param>
    public static StepFile Out(string name) => new(name.TrimEnd('/'), null, isLog: false);

    /// <summary>An output that is saved in the results tree, whether or not later steps read it.</summary>
    /// <param name="path">Its path in the results folder, such as <c>S1/bam/S1.bam</c>.</param>
    public static StepFile Result(string path) => new(NameOf(path), path.TrimEnd('/'), isLog: false);

    /// <summary>A result that is saved also after a failure. Naming the activity does not read it.</summary>
    /// <param name="path">Its path in the results folder.</param>
    public static StepFile Log(string path) => new(NameOf(path), path.TrimEnd('/'), isLog: true);

    /// <summary>Words for a script, or none if one of them is null: <c>{IfGiven("--targets", bed)}</c>.</summary>
    /// <param name="words">An option, and values such as optional parameters.</param>
    public static IReadOnlyList<object> IfGiven(params object?[]? words) =>
        words is null || words.Contains(null) ? [] : [.. words.OfType<object>()];

    /// <summary>A companion such as an index: <c>bam + ".bai"</c>. It is saved and staged beside the file.</summary>
    public static StepFile operator +(StepFile file, string suffix) => Add(file, suffix);

    /// <summary>The same as the operator <c>+</c>.</summary>
    public static StepFile Add(StepFile file, string suffix) =>
        new(file.Name + suffix, file.ResultPath is { } path ? path + suffix : null, file.IsLog);

    /// <summary>A text that dispatch refuses in a command, because plain text declares no output.</summary>
    public override string ToString() => StagedPath ?? Marker + Name;

    /// <summary>A file as a function gets it.</summary>
    internal static StepFile At(string path) => new(NameOf(path), null, isLog: false) { StagedPath = path };

    private static string NameOf(string path) => RefPath.BaseName(path.TrimEnd('/'));
}
