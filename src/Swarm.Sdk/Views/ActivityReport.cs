using System.Collections.ObjectModel;
using Swarm.Sdk.Authoring;

namespace Swarm.Sdk.Views;

/// <summary>The details of one activity.</summary>
/// <param name="Summary">The activity's summary.</param>
/// <param name="Command">The plugin's arguments.</param>
/// <param name="Inputs">The input references.</param>
/// <param name="DeclaredOutputs">The declared outputs.</param>
/// <param name="Outputs">The files that it produced.</param>
/// <param name="History">Its events, oldest first.</param>
public sealed record ActivityReport(
    ActivitySummary Summary, IReadOnlyList<string> Command, IReadOnlyList<string> Inputs,
    IReadOnlyList<string> DeclaredOutputs, IReadOnlyList<PublishedFile> Outputs,
    IReadOnlyList<CampaignEvent> History)
{
    /// <summary>The progress of the current attempt, in one line; may be empty.</summary>
    public string Progress { get; init; } = "";

    /// <summary>The first 200 of its own variables, without secrets.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether it has completed without any file.</summary>
    internal bool HasNoOutputs { get; init; }

    /// <summary>The function that it calls; null for none.</summary>
    internal CallDetails? Call { get; init; }

    /// <summary>The file with the result of its call; null for none.</summary>
    internal OutputFile? ValueFile =>
        Call is null ? null : Outputs.FirstOrDefault(output => output.File.Path == LoggedValues.File)?.File;

    /// <summary>Whether it is a call, or splits or merges the lists of a map.</summary>
    internal bool IsOfFunction => Call is not null || Command is [FunctionCalls.Program, ..];

    /// <summary>The inputs without those that the SDK makes itself, such as the code of a function.</summary>
    internal IReadOnlyList<string> AuthorsInputs =>
        [.. Inputs.Where(input => !GeneratedFiles.Is(input) && !HoldsValue(input))];

    /// <summary>The declared outputs without the files of a call's value.</summary>
    internal IReadOnlyList<string> AuthorsOutputs => [.. DeclaredOutputs.Where(output => !HoldsValue(output))];

    // The arguments and the value of the call stand for these.
    private bool HoldsValue(string path) =>
        Call is not null && RefPath.BaseName(path) is LoggedValues.File or FunctionCalls.Attachments;
}
