using System.Collections.ObjectModel;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Sdk.Views;

namespace Swarm.Analysis.Findings;

/// <summary>What the rules use beyond the trace. Every part is optional. Tables are keyed by activity index.</summary>
public sealed record AnalysisContext
{
    public static AnalysisContext Empty { get; } = new();

    public IReadOnlyList<AgentEntry> Agents { get; init; } = [];

    public IReadOnlyList<SwarmHistory.MemberEvent> MemberEvents { get; init; } = [];

    /// <summary>The linked sites, if one of them holds an attempt.</summary>
    internal IReadOnlyList<SiteStatus> Sites { get; init; } = [];

    /// <summary>What the campaign's activities wait for.</summary>
    internal IReadOnlyList<CampaignWait> Waits { get; init; } = [];

    /// <summary>Whether some work waits for more than its turn, so that the campaign's end is unknown.</summary>
    public bool IsStalled => Waits.Any(wait => wait.Remedy.Length > 0);

    /// <summary>Whether the agent that was asked reaches the log.</summary>
    public bool IsLogConnected { get; init; } = true;

    /// <summary>The agent's explanations of some activities that wait.</summary>
    public IReadOnlyDictionary<int, Explanation> Explanations { get; init; } =
        ReadOnlyDictionary<int, Explanation>.Empty;

    /// <summary>The end of the output of some failed activities.</summary>
    public IReadOnlyDictionary<int, string> LogTails { get; init; } = ReadOnlyDictionary<int, string>.Empty;

    /// <summary>The commands of some failed activities, without secrets.</summary>
    public IReadOnlyDictionary<int, string[]> Commands { get; init; } = ReadOnlyDictionary<int, string[]>.Empty;

    /// <summary>The final outputs that no running agent holds.</summary>
    internal IReadOnlyList<MissingResult> MissingResults { get; init; } = [];

    public IReadOnlyDictionary<ActivityKind, KindPrediction> Baselines { get; init; } =
        ReadOnlyDictionary<ActivityKind, KindPrediction>.Empty;

    /// <summary>The command line that started the campaign, without secrets; empty if it is not known.</summary>
    public string CommandLine { get; init; } = "";

    /// <summary>What a suggested command needs to reach the same swarm, such as <c> --local</c>.</summary>
    public string AgentFlag { get; init; } = "";
}
