using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Steering;

/// <summary>
/// Decides when a marker of an edit turns true: once the program has added all steps that were there before the edit.
/// The marker then becomes a step itself, which shows every later replay the same place.
/// </summary>
/// <param name="campaign">The campaign.</param>
/// <param name="own">The steps that it had when this was read.</param>
/// <param name="past">The steps that stand in the campaign that it continues.</param>
internal sealed class ChangeMarkers(Campaign campaign, string[] own, string[] past)
{
    // For each marker, the steps that still have to come before it; null once it is true.
    private readonly Dictionary<string, Queue<string>?> _before = [];

    /// <param name="campaign">The campaign.</param>
    /// <param name="id">Its id; null if that is still to be made.</param>
    /// <exception cref="SwarmException">No agent is reachable.</exception>
    internal static async Task<ChangeMarkers> ReadAsync(Campaign campaign, string? id)
    {
        string? continues = campaign.Launch.Continues;
        if (CampaignNotice.IsPlan ? continues is null : (id ?? continues) is null)
        {
            return new(campaign, [], []);
        }

        using SwarmClient? made = campaign.Client is null ? SwarmClient.Connect() : null;
        SwarmClient client = campaign.Client ?? made!;
        if (!CampaignNotice.IsPlan && CampaignId.TryParse(id ?? "", out CampaignId parsed)
            && await new ProgramClient(client, parsed).ReadAsync(false, default).ConfigureAwait(false) is { } recorded)
        {
            return new(campaign, [.. recorded.Steps.Select(step => step.Name)], [.. recorded.Past]);
        }

        RecordedProgram? earlier = continues is null ? null
            : (await Rehearsal.BeginAsync(campaign, client).ConfigureAwait(false)).Recorded;
        return new(campaign, [], [.. earlier?.Required.Select(step => step.Name) ?? []]);
    }

    /// <param name="marker">The name of its step.</param>
    /// <param name="sent">The steps that the program has sent; null for none.</param>
    internal bool IsTrue(string marker, CampaignGraph? sent)
    {
        if (!_before.TryGetValue(marker, out Queue<string>? before))
        {
            string[] earlier = own.Contains(marker) ? own : [.. own, .. past];
            _before[marker] = before = new(earlier.TakeWhile(step => step != marker));
        }

        if (before is null)
        {
            return true;
        }

        HashSet<string> unsent = [.. campaign.Unsent.SelectMany(StepReader.ActivitiesOf)];
        while (before.TryPeek(out string? next) && (unsent.Contains(next) || sent?.TryFind(next, out _) == true))
        {
            before.Dequeue();
        }

        if (before.Count == 0)
        {
            _before[marker] = null;
            campaign.Step(marker).Delay(TimeSpan.Zero);
        }

        return before.Count == 0;
    }
}
