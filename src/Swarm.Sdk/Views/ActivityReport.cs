using System.Collections.ObjectModel;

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

    /// <summary>The first 200 of its own variables, without secrets; empty from an agent of 0.3.0 or older.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
