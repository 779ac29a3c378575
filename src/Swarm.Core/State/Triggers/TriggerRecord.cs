using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Core.State.Triggers;

/// <summary>
/// One trigger in the replicated state. Its size depends on its terms and not on how often it has fired. It is
/// immutable, so other threads may keep it.
/// </summary>
/// <param name="Definition">What its owner signed.</param>
/// <param name="Owner">Its owner, with that signature.</param>
/// <param name="AddedMicros">When it was added or last updated, in broker time.</param>
public sealed record TriggerRecord(TriggerDefinition Definition, CampaignOwner Owner, long AddedMicros)
{
    /// <summary>Its terms.</summary>
    public TriggerTerms Terms => Definition.Terms;

    /// <summary>The digest and the time of its first definition, which identify it across updates.</summary>
    public (Digest Digest, long Micros) Origin { get; init; } = (Definition.Digest, AddedMicros);

    /// <summary>Whether it is paused.</summary>
    public bool IsPaused { get; init; }

    /// <summary>How many campaigns it has started.</summary>
    public long Fired { get; init; }

    /// <summary>When it last started one, in broker time; 0 if never.</summary>
    public long FiredMicros { get; init; }

    /// <summary>Its latest campaign, after those that were unfinished when that one started or were retried.</summary>
    public IReadOnlyList<CampaignId> Campaigns { get; init; } = [];

    /// <summary>For a schedule: the time up to which its occurrences have fired or were skipped.</summary>
    public long DueMicros { get; init; }

    /// <summary>
    /// For a folder: the fired file that changed last. A watcher without its own list of fired files takes only later
    /// ones.
    /// </summary>
    public TriggerFile Cursor { get; init; } = new("", 0, 0);

    /// <summary>The marks of the last firing's files, which the watcher may not have stored before a crash.</summary>
    public IReadOnlyList<ulong> LastMarks { get; init; } = [];

    /// <summary>When the current period of its rate began, and how often it has fired since.</summary>
    internal (long StartMicros, int Count) Period { get; init; }

    /// <summary>The time of the last accepted request, by the requester's clock.</summary>
    internal long LastRequestMicros { get; init; }

    /// <summary>Whether it started a campaign. The rest of the id tells 'run' from 'run-2'.</summary>
    internal bool HasStarted(CampaignId id, string owner, long acceptedMicros) =>
        owner == Owner.Name && acceptedMicros >= Origin.Micros
        && TriggerFirings.NumberOf(Terms.Name, id) <= Fired;
}
