using System.Text.Json;
using Swarm.Sdk.Views;

namespace Swarm.EndToEndTests.Histories;

/// <summary>What the real swarm did in one round.</summary>
/// <param name="Command">The command that followed the campaign and saved its results.</param>
/// <param name="Report">The campaign at its end.</param>
/// <param name="Analysis">The output of <c>analyze</c>.</param>
/// <param name="Runs">The commands that ran, and the approvals that were asked for.</param>
/// <param name="Results">The results folder.</param>
/// <param name="Published">The folder below which transfers publish.</param>
/// <param name="LostAgents">The agents that are gone for good.</param>
/// <param name="DestinationWarnings">
/// The messages of all rounds so far, because a stale published file is named only once. Null unless a
/// <c>campaign run</c> has just completed, which is when it is named.
/// </param>
internal sealed record Observation(
    CommandResult Command, CampaignReport Report, JsonElement Analysis, IReadOnlyList<Witness> Runs, FileTree Results,
    FileTree Published, IReadOnlySet<string> LostAgents, string? DestinationWarnings)
{
    /// <summary>The lost agents whose final outputs this round must make again, because it is a retry.</summary>
    internal IReadOnlyList<string> Remade { get; init; } = [];
}
