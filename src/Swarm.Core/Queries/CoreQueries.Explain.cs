using Swarm.Core.Local.Scheduling;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Queries;

// Why an activity is in its state. A sentence that names a wait has it in its facts.
public sealed partial class CoreQueries
{
    /// <summary>Explains why an activity is in its current state.</summary>
    /// <param name="id">Its campaign.</param>
    /// <param name="index">Its index.</param>
    /// <param name="now">The current time.</param>
    /// <param name="draining">This agent, if it is draining. The log does not record draining.</param>
    /// <param name="isForOwner">Whether the reader may see notes, which have paths and the output of programs.</param>
    public IReadOnlyList<StatusNote> Reasons(
        CampaignId id, int index, Instant now, AgentId? draining = null, bool isForOwner = true)
    {
        CampaignRecord campaign = Find(id)!.Record;
        StatusNote note = isForOwner ? campaign.NoteOf(index) : OnlyDeadlineOf(campaign.NoteOf(index).Facts.Wait);
        StatusNote[] sites = [.. Sites.Explain(campaign, index, EstimateBrokerMicros(now))];
        IEnumerable<StatusNote> reasons = campaign.Activities[index].State switch
        {
            ActivityState.Queued when sites.Length > 0 && (campaign.Spec(index).Placement.Site is not null
                || _costs.Sites.AwaitedBy(campaign, index) is not null) => [],
            ActivityState.Queued => ExplainQueued(campaign, index, now, draining),
            _ => ExplainState(campaign, index, note.Text)
                .Select((text, i) => new StatusNote(text, StatusFacts.Of(i == 0 ? note.Facts.Wait : null))),
        };
        return
        [
            .. reasons, .. ExplainMissing(campaign, index).Select(StatusNote.Of), .. sites,
            .. ExplainRatings(campaign, index).Select(StatusNote.Of),
        ];
    }

    /// <summary>The sentences of <see cref="Reasons"/>.</summary>
    public IReadOnlyList<string> Explain(CampaignId id, int index, Instant now, AgentId? draining = null) =>
        [.. Reasons(id, index, now, draining).Select(reason => reason.Text)];

    private static StatusNote OnlyDeadlineOf(Wait? wait) => wait is { UntilMicros: > 0 }
        ? new($"waiting until {wait.Deadline}", StatusFacts.Of(wait with { Subject = "" })) : StatusNote.None;

    private string[] ExplainState(CampaignRecord campaign, int index, string note)
    {
        (CampaignId id, ActivityRecord record) = (campaign.Graph.Id, campaign.Activities[index]);
        string progress = note.Length > 0 ? $": {note}" : "";
        return record.State switch
        {
            ActivityState.Created when ApprovalTransitions.IsWaiting(campaign, index) =>
                [$"it waits for {campaign.Owner} to run 'swarm activity approve {id}/@{index}' or 'reject'"],
            ActivityState.Created when HookTransitions.IsHeld(campaign, index) =>
                ["it is a hook, and its event has not happened"],
            ActivityState.Created when note.Length > 0 => [$"it is {note}"],
            ActivityState.Created => [.. ExplainDependencies(campaign, index)],
            _ when Leases.Any(lease => lease.Activity == new ActivityId(id, index)) =>
            [
                $"attempt {record.Attempt} is at {record.Holder.Agent}{progress}",
                $"if that host is gone for good, 'swarm agent evict {record.Holder.Agent}' ends the wait",
            ],
            ActivityState.Assigned when _state.Ledger.HeldMilliCores(record.Holder.Agent)
                > View.Find(record.Holder.Agent)?.Capabilities.Total.MilliCores && !record.IsClusterJob
                && !campaign.IsReuseCheck(index) =>
            [
                $"attempt {record.Attempt} is assigned to {record.Holder.Agent}, which has not reported a start",
                $"{record.Holder.Agent} has accepted more work than it has cores, so it may be queued there",
            ],
            ActivityState.Assigned =>
                [$"attempt {record.Attempt} is assigned to {record.Holder.Agent}, which has not reported a start"],
            ActivityState.StagingIn =>
                [note.Length > 0 ? $"at {record.Holder.Agent}{progress}" : $"{record.Holder.Agent} fetches its inputs"],
            ActivityState.Running =>
                [$"it runs on {record.Holder.Agent} as attempt {record.Attempt}{progress}"],
            ActivityState.Completed => [$"it was completed by {record.Holder.Agent} in attempt {record.Attempt}"],
            _ => [$"it is {record.State.ToString().ToLowerInvariant()}"],
        };
    }

    private IEnumerable<string> ExplainRatings(CampaignRecord campaign, int index) =>
        from member in View.Members
        let times = member.Capabilities.SpeedPermille / _state.Performance.SpeedOf(member)
        where times > 1 && member.Capabilities.CanRun(member.Agent, campaign.Owner, campaign.Spec(index))
        select $"{member.Agent} is rated {times} times slower than its configured speed, from its recent runs";

    private static IEnumerable<string> ExplainMissing(CampaignRecord campaign, int index)
    {
        const int MaxNamed = 10;
        if (MissingInputs.NamesFor(campaign, index) is { Count: > 0 } names)
        {
            string more = names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "";
            yield return $"it does without '{string.Join("', '", names.Take(MaxNamed))}'{more}, which did not complete";
        }
    }

    private static IEnumerable<string> ExplainDependencies(CampaignRecord campaign, int index)
    {
        foreach (int parent in campaign.Graph.Parents(index).ToArray())
        {
            ActivityState state = campaign.Activities[parent].State;
            if (!state.IsFinal())
            {
                yield return $"it waits for '{campaign.Graph.Activities[parent].Name}', "
                    + $"which is {state.ToString().ToLowerInvariant()}";
            }
        }
    }

    private IEnumerable<StatusNote> ExplainQueued(CampaignRecord campaign, int index, Instant now, AgentId? draining)
    {
        ActivitySpec spec = KeptData.Marked(campaign.Graph, campaign.Spec(index));
        long brokerMicros = EstimateBrokerMicros(now);
        string? GetRefusalReason(Member member) => _authorizer.GetRefusalReason(member, campaign.Owner, spec)
            ?? _authorizer.GetLifetimeRefusalReason(member.Capabilities, campaign.Graph, index, brokerMicros);
        Member[] eligible = [.. _state.View.Members.Where(member => GetRefusalReason(member) is null)];
        if (eligible.Length == 0)
        {
            StatusNote none = Stalls.NoAgentFor(campaign.Owner, spec);
            IEnumerable<string> refusals = _state.View.Members.Select(one => $"{one.Agent}: {GetRefusalReason(one)}");
            yield return none with { Text = $"{none.Text}: {string.Join("; ", refusals)}" };
            yield break;
        }

        ActivityId id = new(campaign.Graph.Id, index);
        foreach (Member member in eligible)
        {
            if (_state.Ledger.GetQuarantineReason(id, member.Agent) is { } why)
            {
                yield return StatusNote.Of($"{member.Agent} is not eligible: {why}");
            }
            else if (_state.Ledger.IsAvoided(campaign, index, member.Agent, brokerMicros))
            {
                yield return StatusNote.Of($"{member.Agent} is avoided, because this step keeps failing there");
            }
        }

        Member[] small =
            [.. eligible.Where(member => _state.IsLeftToLarger(campaign, index, member.Capabilities, brokerMicros))];
        if (small.Length > 0)
        {
            yield return StatusNote.Of(
                $"activities of its kind used up to {_state.LikelyPeakOf(campaign, index) >> 20} "
                + $"MiB, more than {string.Join(", ", small.Select(member => member.Agent))} can offer; "
                + $"a memory request in {(PegasusTerms.ApplyTo(campaign.Graph) ? "pegasus.memory" : ".Needs")} "
                + "overrides this");
            eligible = [.. eligible.Except(small)];
        }

        foreach (Member member in eligible.Where(member => _detector.IsLost(member.Agent, now)))
        {
            yield return StatusNote.Of(
                $"{member.Agent}, which could run it, has been silent for "
                + $"{_detector.SilentMicros(member.Agent, now) / 1_000_000} s",
                WaitKind.SilentAgent,
                member.Agent.Text);
        }

        long rest = campaign.Activities[index].RemainingBackoffMicros(_state.Clock.EstimateMicros(now));
        if (rest > 0 && _state.Ledger.WaitOf(campaign, index) is { } wait && wait.UntilMicros > brokerMicros)
        {
            yield return StatusNote.Of(
                $"it needs outputs of {wait.Holder}, which does not answer; they are "
                + (_state.Ledger.MissesOnlyResult(campaign) ? "given up in " : "computed again in ")
                + $"{((wait.UntilMicros - brokerMicros) / 1_000_000) + 1} s, or at once after "
                + $"'swarm agent evict {wait.Holder}'",
                WaitKind.Holder,
                wait.Holder.Text);
        }
        else if (rest > 0)
        {
            yield return StatusNote.Of(
                campaign.Activities[index].DelayMillis > 0
                    ? $"it failed and is retried in {(rest / 1_000_000) + 1} s"
                    : $"it was requeued {campaign.Activities[index].Releases} times and is tried again in "
                        + $"{(rest / 1_000_000) + 1} s",
                WaitKind.Retry);
        }

        StatusNote[] limits = [.. QueueExplainer.FullLimits(_state.Ledger, campaign, index)];
        IEnumerable<StatusNote> reasons = limits.Length > 0 ? limits
            : eligible.Select(member => WorkerQueries.Explain(member, campaign.Owner, spec)).OfType<StatusNote>()
                .Concat(Workers.ExplainAvoided(campaign, index))
                .Concat(eligible.Select(one => BatchLimitExplainer.Explain(_state, one, spec)).OfType<StatusNote>())
                .Concat(ExplainUndecided(id, [.. eligible.Where(HasCores).Select(one => one.Agent)], now, draining))
                .Concat(QueueExplainer.Ahead(_state.Ledger, campaign, index))
                .Concat(ExplainReservation(campaign, index, eligible).Select(StatusNote.Of));

        foreach (StatusNote reason in reasons)
        {
            yield return reason;
        }

        bool HasCores(Member member) => member.Agent == draining
            || member.Capabilities.Workers is not { IsExclusive: true, Total.MilliCores: 0 }
            || WorkerQueries.Explain(member, campaign.Owner, spec) is null;
    }

    private IEnumerable<string> ExplainReservation(CampaignRecord campaign, int index, Member[] eligible)
    {
        if (!_state.Policy.BindsEarly && eligible
            .Select(member => QueueExplainer.ReservedCores(_state.Ledger, campaign, index, member))
            .FirstOrDefault(sentence => sentence is not null) is { } cores)
        {
            yield return cores;
        }

        if (_scheduler.Reserved is { } kept && _state.Ledger.Find(kept.Campaign) is { } other
            && other.Activities[kept.Index].State == ActivityState.Queued)
        {
            yield return "this agent has reserved memory or GPUs for " + (other == campaign && kept.Index == index
                ? "it, and waits for running activities to free them"
                : $"{QueueExplainer.NameOf(other, kept.Index, campaign)}, and starts only work that does not delay it");
        }
    }

    private IEnumerable<StatusNote> ExplainUndecided(ActivityId id, AgentId[] eligible, Instant now, AgentId? draining)
    {
        AgentId[] available = [.. eligible.Where(agent => agent != draining)];
        if (available.Length < eligible.Length)
        {
            yield return StatusNote.Of(
                $"{draining} is draining; 'swarm agent drain {draining} --resume' takes work again",
                WaitKind.DrainingAgent,
                $"{draining}");
        }

        Committee committee = _state.CommitteeOf(RendezvousHash.Bucket(id, _state.View));
        int reachable = committee.Members.Count(member => !_detector.IsLost(member.Agent, now));
        if (reachable < committee.Quorum.Size)
        {
            yield return StatusNote.Of(
                $"its committee has no quorum: {reachable} of {committee.Members.Count} are reachable, "
                + $"{committee.Quorum.Size} must agree",
                WaitKind.Quorum);
        }
        else if (available.Length > 0)
        {
            yield return StatusNote.Of(
                $"it is ready; {string.Join(", ", available)} could run it "
                + $"and {(available.Length == 1 ? "is" : "are")} busy or about to start it",
                WaitKind.Cores);
        }
    }
}
