using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.State.Triggers;

/// <summary>
/// The triggers in the replicated state. It decides whether a firing is within what the owner signed, and numbers the
/// firings, so that each counts once however many agents append it and however often.
/// </summary>
internal sealed partial class TriggerTable(CampaignLedger ledger)
{
    private const int MaxTriggers = 1_000;
    private const int MaxOfOneOwner = 100;

    // A signed request is valid for ten minutes before and after its time, and must not be replayed meanwhile.
    private const long RemovedMicros = 1_260_000_000;
    private const long ExpiredMicros = 30 * 86_400_000_000;

    // File systems stamp files with a clock that lags by up to one kernel tick.
    private const long FileClockLagMicros = 20_000;

    private readonly SortedDictionary<string, TriggerRecord> _triggers = new(StringComparer.Ordinal);
    private readonly SortedDictionary<Digest, long> _removed = [];

    /// <summary>All triggers, in order of their names.</summary>
    internal IEnumerable<TriggerRecord> All => _triggers.Values;

    internal SupersededCampaigns Superseded { get; } = new();

    internal TriggerRecord? Find(string name) => _triggers.GetValueOrDefault(name);

    /// <summary>A trigger's campaigns that count against its concurrency limit.</summary>
    internal IEnumerable<CampaignId> Counted(TriggerRecord trigger) => Unfinished(trigger)
        .Where(id => !(trigger.Terms.ExemptsWaiting && ledger.OnlyAwaitsHosts(ledger.Find(id)!)));

    /// <summary>Why a trigger cannot be added; null if it can.</summary>
    internal string? GetAddRefusalReason(TriggerDefinition definition, string owner, long brokerMicros) =>
        Find(definition.Terms.Name) is { } other
            ? $"{other.Owner} has a trigger '{definition.Terms.Name}' already: update it, or choose another name"
        : _removed.ContainsKey(definition.Digest) ? "this trigger was removed"
        : definition.Terms.ExpiresMicros <= brokerMicros ? "it has expired already: check this machine's clock"
        : _triggers.Count >= MaxTriggers ? $"the swarm has {MaxTriggers} triggers, which is the limit: remove one"
        : All.Count(one => one.Owner.Name == owner) >= MaxOfOneOwner
            ? $"you have {MaxOfOneOwner} triggers, which is the limit: remove one"
        : null;

    /// <summary>Applies an addition.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Add(LogEntry.TriggerAdded added, long brokerMicros)
    {
        (Requester requester, TriggerTerms terms) = (added.Requester, added.Trigger.Terms);
        DropObsolete(brokerMicros);
        string? problem = requester.User.VerificationError
            ?? (requester.AtMicros != 0 && requester.User.Name != added.Owner.Name
                ? $"{requester.User} cannot add a trigger of {added.Owner}"
                : GetAddRefusalReason(added.Trigger, added.Owner.Name, brokerMicros));
        if (problem is null)
        {
            _triggers[terms.Name] = new TriggerRecord(AsKnown(added.Trigger), added.Owner, brokerMicros)
            {
                DueMicros = brokerMicros,
                Cursor = new TriggerFile("", terms.TakesExisting ? 0 : (brokerMicros - FileClockLagMicros) * 1000, 0),
                LastRequestMicros = requester.AtMicros,
            };
        }

        return problem;
    }

    /// <summary>Why a definition cannot replace that of the trigger with its name; null if it can.</summary>
    internal string? GetUpdateRefusalReason(TriggerDefinition definition, string owner, long brokerMicros) =>
        Find(definition.Terms.Name) switch
        {
            null => "there is no such trigger; 'swarm trigger list' shows the names",
            var old when old.Owner.Name != owner =>
                $"trigger '{old.Terms.Name}' runs as {old.Owner}, who alone may update it",
            var old when !old.Terms.HasSourceOf(definition.Terms) =>
                "an update changes only the template and the limits: add another trigger for other files or times",
            _ when definition.Terms.ExpiresMicros <= brokerMicros => "the trigger has expired: add --expires",
            _ => null,
        };

    /// <summary>Applies an update. Firings of the old definition that follow it in the log are ignored.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Update(LogEntry.TriggerUpdated updated, long brokerMicros)
    {
        Requester requester = updated.Requester;
        if ((requester.User.VerificationError
            ?? GetUpdateRefusalReason(updated.Trigger, updated.Owner.Name, brokerMicros)) is { } problem)
        {
            return problem;
        }

        TriggerRecord old = _triggers[updated.Trigger.Terms.Name];
        if (requester.AtMicros != 0 && requester.User.Name != old.Owner.Name)
        {
            return $"{requester.User} cannot update a trigger of {old.Owner}";
        }

        if (!requester.IsAfter(old.LastRequestMicros))
        {
            return "a newer request was already applied";
        }

        _triggers[old.Terms.Name] = old with
        {
            Definition = AsKnown(updated.Trigger),
            Owner = updated.Owner,
            AddedMicros = brokerMicros,
            LastRequestMicros = Math.Max(old.LastRequestMicros, requester.AtMicros),
        };
        return null;
    }

    /// <summary>Why a user may not control a trigger; null if allowed.</summary>
    internal static string? GetRefusalReason(CampaignOwner user, TriggerRecord trigger) =>
        CampaignPermissions.GetRefusalReason(user, trigger.Owner, "") is null ? null
        : $"trigger '{trigger.Terms.Name}' belongs to {trigger.Owner}, and only its owner or a member of the group "
            + $"'{CampaignOwner.Operators}' may change it";

    /// <summary>Applies a pause, a resumption or a removal.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(LogEntry.TriggerRequested requested, long brokerMicros)
    {
        if (Find(requested.Name) is not { } trigger)
        {
            return "there is no such trigger";
        }

        string? problem = GetRefusalReason(requested.Requester.User, trigger)
            ?? (requested.Requester.IsAfter(trigger.LastRequestMicros) ? null : "a newer request was already applied");
        if (problem is null && requested.Action == TriggerAction.Remove)
        {
            _triggers.Remove(requested.Name);
            Superseded.Forget(requested.Name);
            _removed[trigger.Origin.Digest] = brokerMicros;
        }
        else if (problem is null)
        {
            _triggers[requested.Name] = trigger with
            {
                IsPaused = requested.Action == TriggerAction.Pause,
                DueMicros = trigger.IsPaused ? brokerMicros : trigger.DueMicros,
                LastRequestMicros = Math.Max(trigger.LastRequestMicros, requested.Requester.AtMicros),
            };
        }

        return problem;
    }

    /// <summary>Why a trigger may not fire now; null if it may.</summary>
    internal string? GetRefusalReason(TriggerRecord trigger, MemberView view, long brokerMicros) =>
        brokerMicros >= trigger.Terms.ExpiresMicros ? "it has expired"
        : trigger.IsPaused ? "it is paused"
        : GetFolderRefusalReason(trigger, view) is { } refusal ? refusal
        : Counted(trigger).Count() >= trigger.Terms.Concurrency ? "it has reached its concurrency limit"
        : Unfinished(trigger).Count() >= TriggerTerms.MaxCount
            ? $"{TriggerTerms.MaxCount} of its campaigns are unfinished: 'swarm status' shows what they wait for"
        : PeriodAt(trigger, brokerMicros).Count >= trigger.Terms.RateCount ? "it has reached its rate limit"
        : null;

    /// <summary>Applies a firing: it submits the campaign if the firing is the trigger's next and is allowed.</summary>
    internal void Fire(
        LogEntry.CampaignSubmitted submitted, AgentId author, MemberView view, long brokerMicros, ApplyResult result)
    {
        TriggerFiring firing = submitted.Firing!;
        if (Find(firing.Trigger.Terms.Name) is not { } trigger || !IsOf(trigger, submitted))
        {
            result.IgnoreReason = "there is no such trigger";
            return;
        }

        result.IgnoreReason =
            firing.Number != trigger.Fired + 1 ? $"firing {firing.Number} is not the next, {trigger.Fired + 1}"
            : GetRefusalReason(trigger, view, brokerMicros) ?? Validate(firing, trigger, author, view, brokerMicros);
        if (result.IgnoreReason is null)
        {
            ledger.Submit(submitted, result);
        }

        if (result.IgnoreReason is null)
        {
            (long start, int count) = PeriodAt(trigger, brokerMicros);
            _triggers[trigger.Terms.Name] = trigger with
            {
                Fired = trigger.Fired + 1,
                FiredMicros = brokerMicros,
                Campaigns = [.. Unfinished(trigger), submitted.Graph.Id],
                DueMicros = Math.Max(trigger.DueMicros, firing.DueMicros),
                Cursor = firing.Files.Aggregate(trigger.Cursor, Later),
                LastMarks = [.. firing.Files.SelectMany(file => file.GetMarks())],
                Period = (start, count + 1),
            };
            if (ledger.Protocol >= ProtocolVersion.UnseenWriters)
            {
                Superseded.Add(firing);
            }
        }
    }

    /// <summary>Makes a retried campaign count against the concurrency limit of its trigger again.</summary>
    internal void OnRetried(CampaignId id)
    {
        if (ledger.Find(id) is { IsFinal: false } campaign
            && All.FirstOrDefault(one => one.HasStarted(id, campaign.Owner.Name, campaign.AcceptedMicros))
                is { Campaigns: [.., var latest] } trigger)
        {
            _triggers[trigger.Terms.Name] = trigger with
            {
                Campaigns = [.. Unfinished(trigger).Append(id).Except([latest]), latest],
            };
        }
    }

    private IEnumerable<CampaignId> Unfinished(TriggerRecord trigger) =>
        trigger.Campaigns.Where(id => ledger.Find(id) is { IsFinal: false });

    // Older agents skip these terms, and their snapshots lack them.
    private TriggerDefinition AsKnown(TriggerDefinition definition) => definition with
    {
        Terms = definition.Terms with
        {
            ExemptsWaiting = ledger.Protocol >= ProtocolVersion.ExemptWaits && definition.Terms.ExemptsWaiting,
            UnseenSettleMicros =
                ledger.Protocol >= ProtocolVersion.UnseenWriters ? definition.Terms.UnseenSettleMicros : 0,
        },
    };

    private static TriggerFile Later(TriggerFile cursor, TriggerFile file) =>
        file.IsAfter(cursor) ? new TriggerFile(file.Path, file.ChangedNanos, file.Mark) : cursor;

    // With another signature, the campaign would take the firing's place although no agent runs it.
    private static bool IsOf(TriggerRecord trigger, LogEntry.CampaignSubmitted submitted) =>
        submitted.Body == trigger.Definition.Digest && submitted.Firing!.AddedMicros == trigger.AddedMicros
        && submitted.Owner.Name == trigger.Owner.Name && submitted.Owner.Groups.SequenceEqual(trigger.Owner.Groups)
        && PartsOf(submitted.Owner.Proof).SequenceEqual(PartsOf(trigger.Owner.Proof));

    private static IEnumerable<Digest> PartsOf(OwnerProof? proof) =>
        proof?.Certificates.Append(proof.Signature).Select(part => Digest.Of(part.Span)) ?? [];

    // The cron expression is not evaluated, because time zone data differs between hosts. The rate bounds its misuse.
    private static string? Validate(
        TriggerFiring firing, TriggerRecord trigger, AgentId author, MemberView view, long brokerMicros) =>
        trigger.Terms.Sets is not null && !firing.HasVersions ? "it does not name the version of its data set"
        : trigger.Terms.Folder is { } folder
            ? folder.Place.Agent == author.Text ? null : $"the trigger's folder is not at {author}"
        : view.Find(author) is null ? $"{author} is not a member"
        : firing.DueMicros <= trigger.DueMicros ? "its scheduled time has fired already, or was skipped"
        : firing.DueMicros > brokerMicros ? "its scheduled time has not come"
        : null;

    internal static string? GetFolderRefusalReason(TriggerRecord trigger, MemberView view) =>
        trigger.Terms.Folder is not { } folder ? null
        : view.Find(AgentId.Parse(folder.Place.Agent!)) is not { } holder
            ? $"agent {folder.Place.Agent} is not in the swarm"
        : holder.Capabilities.Allow.GetPathRefusalReason(
            holder.Agent, trigger.Owner, folder.IsAbsolute ? "/" + folder.Path : folder.Path);

    private static (long StartMicros, int Count) PeriodAt(TriggerRecord trigger, long brokerMicros) =>
        trigger.Period.Count > 0 && brokerMicros - trigger.Period.StartMicros < trigger.Terms.RateMicros
            ? trigger.Period : (brokerMicros, 0);

    private void DropObsolete(long brokerMicros)
    {
        foreach (TriggerRecord old in All.Where(one => brokerMicros - one.Terms.ExpiresMicros > ExpiredMicros).ToList())
        {
            _triggers.Remove(old.Terms.Name);
            Superseded.Forget(old.Terms.Name);
        }

        foreach ((Digest digest, _) in _removed.Where(one => brokerMicros - one.Value > RemovedMicros).ToList())
        {
            _removed.Remove(digest);
        }
    }
}
