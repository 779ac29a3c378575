using Swarm.Core.Authorisation;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Runs;

/// <summary>
/// Decides whether this agent may run an activity. It is checked before bidding and again before the activity starts,
/// because a committee may assign work that the agent did not bid for.
/// </summary>
internal sealed class WorkAuthorizer(CoreSettings settings, ReplicatedState state)
{
    private readonly Dictionary<string, long> _keptBytes = [];
    private readonly Func<CampaignId, CampaignOwner?> _ownerOf = id =>
        state.Ledger.Archive.HeaderOf(id) is { } header ? new CampaignOwner(header.Owner, []) : null;
    private ulong _countedAt;

    /// <summary>The data access rules for the current replicated state.</summary>
    internal DataAuthorizer Data => new(state.View, _ownerOf);

    /// <summary>Why this agent refuses an activity; null if it may run here.</summary>
    internal string? GetRefusalReason(CampaignRecord campaign, int index, AgentId self, long brokerMicros)
    {
        ActivitySpec spec = campaign.AttemptSpec(index);
        Capabilities own = state.WithWorkers(self, settings.Capabilities);
        return GetOwnerRefusalReason(campaign.Owner, self)
            ?? own.GetRefusalReason(self, campaign.Owner, spec)
            ?? (campaign.IsReuseCheck(index) ? null : own.GetExclusionReason(campaign.Owner, spec))
            ?? Data.GetRefusalReason(self, settings.Capabilities, campaign.Owner, spec)
            ?? (campaign.IsReuseCheck(index)
                ? null : GetLifetimeRefusalReason(settings.Capabilities, campaign.Graph, index, brokerMicros));
    }

    /// <summary>Why this agent currently refuses all of an owner's activities; null if some may run.</summary>
    internal string? GetOwnerRefusalReason(CampaignOwner owner, AgentId self) =>
        GetRefusalReason(owner) ?? CheckStorageQuota(owner, self);

    /// <summary>
    /// Describes why an agent would leave before an activity ends; null if it would not. Uses the activity's time
    /// limit, or else its expected run time. A time that is learned by name is left out: if it were too long for every
    /// agent, no run could ever correct it.
    /// </summary>
    internal string? GetLifetimeRefusalReason(
        Capabilities offered, CampaignGraph graph, int index, long brokerMicros) =>
        offered.EndsMicros == 0 ? null : offered.GetLifetimeRefusalReason(
            (state.Ledger.Find(graph.Id)?.Spec(index) ?? graph.Activities[index]).TimeLimit is { } limit
                ? (long)limit.TotalMicroseconds
                : state.History.ExpectedMicros(graph, index, offered.SpeedPermille, usesNames: false),
            brokerMicros);

    /// <summary>
    /// Why a member would refuse an owner's activity, judged by its published capabilities; null if it would not.
    /// </summary>
    internal string? GetRefusalReason(Member member, CampaignOwner owner, ActivitySpec activity) =>
        member.Capabilities.GetRefusalReason(member.Agent, owner, activity)
        ?? member.Capabilities.GetExclusionReason(owner, activity)
        ?? Data.GetRefusalReason(member.Agent, member.Capabilities, owner, activity);

    private static string? GetRefusalReason(CampaignOwner owner) =>
        owner.VerificationError is { } error ? $"the campaign's owner could not be verified: {error}" : null;

    private string? CheckStorageQuota(CampaignOwner owner, AgentId self) =>
        settings.Capabilities.Allow.GetStorageQuota(owner) is { } quota && KeptBytes(owner, self) is var kept
            && kept >= quota
            ? $"it stores {kept} bytes of {owner}'s outputs, and its 'allow' gives them {quota}" : null;

    private long KeptBytes(CampaignOwner owner, AgentId self)
    {
        if (_countedAt != state.AppliedSequence)
        {
            _countedAt = state.AppliedSequence;
            _keptBytes.Clear();
        }

        if (!_keptBytes.TryGetValue(owner.Name, out long bytes))
        {
            _keptBytes[owner.Name] = bytes = state.Ledger.Archive.StoredBytes(owner.Name, self);
        }

        return bytes;
    }
}
