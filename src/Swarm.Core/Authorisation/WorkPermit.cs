using Swarm.Core.Ledger;
using Swarm.Core.Membership;

namespace Swarm.Core.Authorisation;

/// <summary>
/// Decides whether this agent may run an activity. It is checked before bidding and again before the activity starts,
/// because a committee may assign work that the agent did not bid for.
/// </summary>
internal sealed class WorkPermit(CoreSettings settings, LogFold fold)
{
    private readonly Dictionary<string, long> _keptBytes = [];
    private readonly Func<CampaignId, CampaignOwner?> _ownerOf = id => fold.Ledger.Find(id)?.Owner;
    private ulong _countedAt;

    /// <summary>The data access rules for the current replicated state.</summary>
    internal DataPermit Data => new(fold.View, _ownerOf);

    /// <summary>Why this agent refuses an activity; null if it may run here.</summary>
    internal string? WhyNot(CampaignRecord campaign, int index, AgentId self, long brokerMicros)
    {
        ActivitySpec spec = campaign.AttemptSpec(index);
        return WhyNotOwner(campaign.Owner, self)
            ?? settings.Capabilities.WhyNot(self, campaign.Owner, spec)
            ?? Data.WhyNot(self, settings.Capabilities, campaign.Owner, spec)
            ?? (campaign.IsReuseCheck(index)
                ? null : WhyNotInTime(settings.Capabilities, campaign.Graph, index, brokerMicros));
    }

    /// <summary>Why this agent currently refuses all of an owner's activities; null if some may run.</summary>
    internal string? WhyNotOwner(CampaignOwner owner, AgentId self) => WhyNot(owner) ?? WhyNotKept(owner, self);

    /// <summary>
    /// Describes why an agent would leave before an activity ends; null if it would not. Uses the activity's time
    /// limit, or else its expected run time.
    /// </summary>
    internal string? WhyNotInTime(Capabilities offered, CampaignGraph graph, int index, long brokerMicros) =>
        offered.EndsMicros == 0 ? null : offered.WhyNotInTime(
            (fold.Ledger.Find(graph.Id)?.Spec(index) ?? graph.Activities[index]).TimeLimit is { } limit
                ? (long)limit.TotalMicroseconds : fold.History.Expect(graph, index, offered.SpeedPermille),
            brokerMicros);

    /// <summary>
    /// Why a member would refuse an owner's activity, judged by its published capabilities; null if it would not.
    /// </summary>
    internal string? WhyNot(Member member, CampaignOwner owner, ActivitySpec activity) =>
        member.Capabilities.WhyNot(member.Agent, owner, activity)
        ?? Data.WhyNot(member.Agent, member.Capabilities, owner, activity);

    private static string? WhyNot(CampaignOwner owner) =>
        owner.Doubt is { } doubt ? $"the campaign's owner could not be verified: {doubt}" : null;

    private string? WhyNotKept(CampaignOwner owner, AgentId self) =>
        settings.Capabilities.Allow.KeptBytesOf(owner) is { } most && KeptBytes(owner, self) is var kept && kept >= most
            ? $"it stores {kept} bytes of {owner}'s outputs, and its 'allow' gives them {most}" : null;

    private long KeptBytes(CampaignOwner owner, AgentId self)
    {
        if (_countedAt != fold.Folded)
        {
            _countedAt = fold.Folded;
            _keptBytes.Clear();
        }

        if (!_keptBytes.TryGetValue(owner.Name, out long bytes))
        {
            // A reused result that was produced here takes no more room.
            bytes = fold.Ledger.Campaigns
                .Where(campaign => campaign.Owner.Name == owner.Name)
                .SelectMany(campaign =>
                    campaign.Activities.Where((_, i) => campaign.Reuse.OriginOf(i)?.Producer != self))
                .Where(record => record.State == ActivityState.Completed && record.Holder.Agent == self)
                .Sum(record => record.Outputs?.TotalBytes ?? 0);
            _keptBytes[owner.Name] = bytes;
        }

        return bytes;
    }
}
