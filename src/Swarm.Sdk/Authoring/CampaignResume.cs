using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Authoring;

/// <summary>Finds the earlier campaign that a campaign is to resume, and names it in the campaign.</summary>
internal static class CampaignResume
{
    /// <summary>The campaign to resume: <c>swarm campaign run --resume</c>.</summary>
    internal const string Variable = "SWARM_CAMPAIGN_RESUME";

    /// <summary>
    /// Selects the caller's last campaign that has the name of the new one. One pipeline serves many projects, so its
    /// runs from the current folder come first, and then those from before it was moved.
    /// </summary>
    internal const string Last = "last";

    /// <summary>The campaign that the command line asks to resume, or null.</summary>
    internal static string? Requested =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } earlier ? earlier : null;

    /// <summary>
    /// The campaign with the earlier one's id in it, or with a warning if it is the first of its name.
    /// </summary>
    /// <exception cref="SwarmException">The campaign that was named does not exist.</exception>
    internal static async Task<FrozenCampaign> ApplyAsync(
        FrozenCampaign frozen, string selector, SwarmClient client, CancellationToken cancellationToken)
    {
        CampaignGraph graph = frozen.Graph;
        CampaignSummary? earlier =
            await FindAsync(graph.Name, graph.Id.Text, selector, client, cancellationToken).ConfigureAwait(false);
        if (earlier is null)
        {
            string none =
                $"you have no earlier campaign named '{Printable.Of(graph.Name)}' to resume, so everything runs";
            return frozen with { Warnings = [.. frozen.Warnings, none] };
        }

        string id = earlier.Id == graph.Id.Text ? earlier.ResumedFrom : earlier.Id;
        if (id.Length == 0)
        {
            throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"Campaign {graph.Id} cannot resume itself: a resumed run is a new campaign. Give it another id with "
                + "--id, or none.");
        }

        CampaignSettings settings = graph.Settings with
        {
            ResumeFrom = CampaignId.Parse(id),
            Continues = LaunchRequest.OfProcess.Continues is { } past ? CampaignId.Parse(past) : null,
        };
        graph = CampaignGraph.Create(graph.Id, graph.Name, graph.Activities, graph.Files, settings);
        bool isIdle = earlier.Program == ProgramState.Absent && earlier.Running == 0;
        string[] unfinished = earlier.Id != id || earlier.State.IsFinal() || isIdle ? []
            : [$"campaign {id} is still running, so its unfinished activities can run twice; 'swarm campaign cancel "
                + $"{id}' stops it"];
        return frozen with
        {
            Graph = graph,
            Bytes = CampaignBytes.Encode(graph),
            Warnings = [.. frozen.Warnings, .. unfinished],
        };
    }

    /// <summary>The campaign that a selector means, or the one with the new campaign's id; null for none.</summary>
    /// <exception cref="SwarmException">The campaign that was named does not exist.</exception>
    internal static async Task<CampaignSummary?> FindAsync(
        string name, string? id, string selector, SwarmClient client, CancellationToken cancellationToken)
    {
        IReadOnlyList<CampaignSummary> own = await client.OwnCampaignsAsync(
            selector == Last ? name : selector, cancellationToken).ConfigureAwait(false);

        // A repeated dispatch with a fixed id must produce the bytes of the first one.
        CampaignSummary? same = own.FirstOrDefault(campaign => campaign.Id == id);
        CampaignSummary? here = selector == Last && same is null
            ? own.FirstOrDefault(campaign => DispatchRecord.IsOfThisFolder(campaign.Id))
                ?? own.FirstOrDefault(campaign => HasMovedTo(".", DispatchRecord.Read(campaign.Id)))
            : null;
        return same ?? here ?? (own.Count > 0 ? own[0]
            : selector == Last ? null
            : await client.SummaryOfAsync(selector, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Whether the folder of a run is gone, and another one has the inputs that were in it.</summary>
    internal static bool HasMovedTo(string folder, DispatchRecord run) =>
        run.StartedIn.Length > 0 && !Directory.Exists(run.StartedIn)
        && run.Inputs.Where(input => RefPath.IsWithin(input, run.StartedIn))
            .All(input => Path.Exists(folder + input[run.StartedIn.Length..]));
}
