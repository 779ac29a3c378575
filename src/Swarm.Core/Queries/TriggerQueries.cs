using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Triggers;

namespace Swarm.Core.Queries;

/// <summary>Read-only queries on the triggers.</summary>
public sealed class TriggerQueries
{
    private readonly ReplicatedState _state;

    internal TriggerQueries(ReplicatedState state) => _state = state;

    /// <summary>All triggers, in order of their names.</summary>
    public IEnumerable<TriggerRecord> All => _state.Triggers.All;

    /// <summary>The triggers of all but one user that watch a folder, with that folder.</summary>
    public IEnumerable<(TriggerRecord Trigger, DataRef.At Folder)> WatchesOfOthers(CampaignOwner user) =>
        from trigger in All
        where trigger.Terms.Folder is not null && trigger.Owner.Name != user.Name
        select (trigger, trigger.Terms.Folder!);

    /// <summary>The trigger of this name, or null.</summary>
    public TriggerRecord? Find(string name) => _state.Triggers.Find(name);

    /// <summary>The campaign that a later version of a campaign's file has started; null if there is none.</summary>
    public CampaignId? SuccessorOf(CampaignId campaign) => _state.Triggers.Superseded.LaterThan(campaign);

    /// <summary>How many of a trigger's campaigns count against its concurrency limit.</summary>
    public int Running(TriggerRecord trigger) => _state.Triggers.Counted(trigger).Count();

    /// <summary>Why a trigger may not fire now; null if it may.</summary>
    public string? GetRefusalReason(TriggerRecord trigger, Instant now) =>
        _state.Triggers.GetRefusalReason(trigger, _state.View, _state.Clock.EstimateMicros(now));

    /// <summary>Why a trigger's folder is unavailable; null if it is available, or if there is none.</summary>
    public string? GetFolderRefusalReason(TriggerRecord trigger) =>
        TriggerTable.GetFolderRefusalReason(trigger, _state.View);

    /// <summary>Why a trigger cannot be added; null if it can.</summary>
    public string? GetAddRefusalReason(TriggerDefinition definition, CampaignOwner owner, Instant now) =>
        _state.Triggers.GetAddRefusalReason(definition, owner.Name, _state.Clock.EstimateMicros(now));

    /// <summary>Why a trigger cannot be updated; null if it can.</summary>
    public string? GetUpdateRefusalReason(TriggerDefinition definition, CampaignOwner owner, Instant now) =>
        _state.Triggers.GetUpdateRefusalReason(definition, owner.Name, _state.Clock.EstimateMicros(now));

    /// <summary>Whether a trigger started a campaign.</summary>
    public static bool HasStarted(TriggerRecord trigger, CampaignHeader campaign) =>
        trigger.HasStarted(campaign.Id, campaign.Owner, campaign.AcceptedMicros);

    /// <summary>Why a user may not control a trigger; null if allowed.</summary>
    public static string? GetRefusalReason(CampaignOwner user, TriggerRecord trigger) =>
        TriggerTable.GetRefusalReason(user, trigger);
}
