using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Finds an earlier result for an activity that became ready: in the campaigns that its own resumes, or among its
/// owner's repeatable results. It compares what the log shows; an agent checks outside inputs and stored outputs.
/// </summary>
/// <param name="capabilitiesOf">What an agent offered when it last joined; null for an unknown one.</param>
/// <param name="find">Finds a campaign that is in memory.</param>
/// <param name="protocol">The active protocol version.</param>
internal sealed class ReuseFinder(
    Func<AgentId, Capabilities?> capabilitiesOf, Func<CampaignId, CampaignRecord?> find, Func<int> protocol)
{
    /// <summary>How far a chain of resumed campaigns is followed.</summary>
    internal const int MaxResumed = 64;

    /// <summary>The reason of an activity that stays forced, so that its agent uses no cached result either.</summary>
    internal const string StillForced = "it was forced to run again, and has not completed since";

    /// <summary>The results of repeatable activities.</summary>
    internal RepeatableResults Repeatable { get; private init; } = new(find);

    /// <summary>A finder with the same results that looks for resumed campaigns elsewhere, as in the archive.</summary>
    internal ReuseFinder With(Func<CampaignId, CampaignRecord?> findResumed) =>
        new(capabilitiesOf, findResumed, protocol) { Repeatable = Repeatable };

    /// <summary>Remembers the result of a repeatable activity that has just run.</summary>
    internal void Add(CampaignRecord campaign, int index)
    {
        if (IsRepeatable(campaign.Graph.Activities[index]) && campaign.Reuse.ProvenanceOf(index).Host is not null)
        {
            Repeatable.Add(KeyOf(campaign, index), campaign, index);
        }
    }

    /// <summary>The campaigns that one resumes, directly or not, nearest first.</summary>
    internal IEnumerable<CampaignRecord> ResumedBy(CampaignRecord campaign)
    {
        for (int depth = 0; depth < MaxResumed && campaign.Reuse.Resumes is { } id && find(id) is { } earlier; depth++)
        {
            yield return campaign = earlier;
        }
    }

    /// <summary>The one of those whose steps stand; null for none.</summary>
    internal CampaignRecord? PastOf(CampaignRecord campaign) =>
        campaign is { Graph.Settings.Continues: { } id, Program: not null } && protocol() >= ProtocolVersion.SafeStops
            ? ResumedBy(campaign).FirstOrDefault(earlier => earlier.Graph.Id == id) : null;

    /// <summary>
    /// The result to check for an activity, or null. In a resumed campaign it records why there is none.
    /// </summary>
    internal ReuseCheck? Find(CampaignRecord campaign, int index, MemberView view)
    {
        // A generator or a program has to report what it adds, and a hook belongs to an event of this campaign.
        if (campaign.Graph.Activities[index] is not { Expansion: null, Hook: null } || index == campaign.Graph.Program)
        {
            return null;
        }

        bool isRepeatable = IsRepeatable(campaign.Graph.Activities[index]);
        if (!campaign.HasControls || (campaign.Reuse.Resumes is null && !isRepeatable)
            || campaign.Reuse.RerunReason(index).Length > 0)
        {
            return null;
        }

        if (campaign.Graph.Activities[index].IsForced && protocol() >= ProtocolVersion.Pipelines)
        {
            campaign.Reuse.MustRun(index, "it is forced to run again");
            return null;
        }

        if (campaign.Graph.Activities[index].RunsEachTime && protocol() >= ProtocolVersion.SafeStops)
        {
            campaign.Reuse.MustRun(index, "it is a set-up or a clean-up, which each run needs");
            return null;
        }

        if (protocol() >= ProtocolVersion.UnfinishedReruns && IsStillForced(campaign, index))
        {
            campaign.Reuse.MustRun(index, StillForced);
            return null;
        }

        string? reason = null;
        ReuseCheck? check = FindStanding(campaign, index) ?? FindResumed(campaign, index, ref reason)
            ?? (isRepeatable ? FindRepeatable(campaign, index, view) : null);
        if (check is null && ResumedBy(campaign).FirstOrDefault() is { } resumed)
        {
            string name = campaign.Graph.Activities[index].Name;
            campaign.Reuse.MustRun(index, reason ?? (resumed.Graph.TryFind(name, out _)
                ? $"it did not complete in {resumed.Graph.Id}" : $"{resumed.Graph.Id} has no activity of this name"));
        }

        return check;
    }

    /// <summary>
    /// Notes from which of some new activities on an awaited effect keeps earlier results from counting.
    /// </summary>
    internal void FollowAwaits(CampaignRecord campaign, int first)
    {
        foreach (CampaignRecord earlier in ResumedBy(campaign))
        {
            SortedDictionary<CampaignId, (int From, string Cause)> known = campaign.Program!.NewEffects;
            for (int index = first; index < campaign.Activities.Length && !known.ContainsKey(earlier.Graph.Id); index++)
            {
                if (campaign.Graph.Activities[index].Awaited
                    .FirstOrDefault(one => one.IsForEffect && !HasSameEffect(campaign, one.Activity, earlier))
                    is { IsForEffect: true } cause)
                {
                    known[earlier.Graph.Id] = (index, cause.Activity);
                }
            }
        }
    }

    /// <summary>The same task array where it last ran among the resumed campaigns, unless it completed.</summary>
    /// <remarks>It guides only one agent's own work, so it is no replicated rule.</remarks>
    internal (CampaignRecord Campaign, int Index)? FindFailedArray(CampaignRecord campaign, int index)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        if (campaign.Reuse.Resumes is null || spec.IsForced
            || !spec.Options.Keys.Any(option => option is "each" or "count" or "elements"))
        {
            return null;
        }

        foreach (CampaignRecord earlier in ResumedBy(campaign))
        {
            if (!earlier.Graph.TryFind(spec.Name, out int old))
            {
                continue;
            }

            // The elements of a canceled array may still be writing. Its agent waits for them.
            ActivityRecord record = earlier.Activities[old];
            if (record.State is not (ActivityState.Skipped or ActivityState.Canceled) || record.Holder != default
                || earlier.Graph.Activities[old].IsForced)
            {
                return record.State is ActivityState.Failed or ActivityState.Canceled ? (earlier, old) : null;
            }
        }

        return null;
    }

    /// <summary>The last attempt of that array, if nothing has changed that its elements depend on.</summary>
    internal ResumedAttempt? FindElements(CampaignRecord campaign, int index) =>
        FindFailedArray(campaign, index) is var (earlier, old)
        && new Fingerprint(campaign, index, protocol(), isForResume: true)
            .Matches(new Fingerprint(earlier, old, protocol(), isForResume: true))
        && CheckOrderingDependencies(campaign, index, earlier) is null
            ? new ResumedAttempt(new ActivityId(earlier.Graph.Id, old), earlier.Activities[old].Attempt) : null;

    private static bool IsRepeatable(ActivitySpec spec) =>
        spec is { IsRepeatable: true, NeedsApproval: false }
        && spec.Outputs.Count + spec.OutputPatterns.Count > 0 && !spec.Outputs.Any(output => output is DataRef.Uri);

    private (string, Digest) KeyOf(CampaignRecord campaign, int index) => (
        campaign.Owner.Name,
        new Fingerprint(campaign, index, protocol()).KeyWith(campaign.Graph.Activities[index].Resources));

    // The user has rejected the older results, for a reason that no fingerprint shows.
    private bool IsStillForced(CampaignRecord campaign, int index)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        foreach (CampaignRecord earlier in ResumedBy(campaign))
        {
            bool isKnown = earlier.Graph.TryFind(spec.Name, out int old);
            if (isKnown && earlier.Activities[old].State == ActivityState.Completed)
            {
                return false;
            }

            if (isKnown ? earlier.Graph.Activities[old].IsForced : IsForcedInBody(spec, campaign.Graph, earlier.Graph))
            {
                return true;
            }
        }

        return false;
    }

    // The earlier campaign may have ended before its block added the activity.
    private static bool IsForcedInBody(ActivitySpec spec, CampaignGraph graph, CampaignGraph earlier)
    {
        for (ActivitySpec inner = spec; inner.GeneratedBy is { } name && graph.TryFind(name, out int generator);)
        {
            if (earlier.TryFind(name, out int old))
            {
                return earlier.Activities[old] is { Expansion.IsDone: false } block
                    && block.WithBodies().Any(one => one.IsForced && one.Step == spec.Step);
            }

            inner = graph.Activities[generator];
        }

        return false;
    }

    private ReuseCheck? FindStanding(CampaignRecord campaign, int index)
    {
        if (PastOf(campaign) is not { } past
            || StandingSteps.Find(past, campaign.Graph.Activities[index]) is not { } old
            || past.Activities[old] is not { State: ActivityState.Completed } source
            || !new Fingerprint(campaign, index, protocol()).ReadsSameOutputs(new(past, old, protocol()))
            || CheckOrderingDependencies(campaign, index, past) is not null)
        {
            return null;
        }

        ResultOrigin origin = ResultOrigin.Of(past, old);
        return CheckOf(campaign, index, origin, source.Holder.Agent, source.Outputs!, checksHost: false);
    }

    // The whole chain counts: a resumed campaign may have been canceled before it reached this activity.
    private ReuseCheck? FindResumed(CampaignRecord campaign, int index, ref string? reason)
    {
        bool ignoresUserPaths = protocol() >= ProtocolVersion.MovedFiles;
        Fingerprint? fingerprint = null;
        ActivitySpec spec = campaign.Graph.Activities[index];
        foreach (CampaignRecord earlier in ResumedBy(campaign))
        {
            if (!earlier.Graph.TryFind(spec.Name, out int old))
            {
                continue;
            }

            ActivityState state = earlier.Activities[old].State;
            SavedCheckpoint? checkpoint = spec.Checkpoint is null ? null : earlier.Checkpoints.Of(old);
            if (state is not (ActivityState.Completed or ActivityState.Failed) && checkpoint is null)
            {
                continue;
            }

            fingerprint ??= new(campaign, index, protocol(), ignoresUserPaths);
            Fingerprint before = new(earlier, old, protocol(), ignoresUserPaths);
            string? refusal = fingerprint.Matches(before)
                ? CheckOrderingDependencies(campaign, index, earlier) : fingerprint.ChangesSince(before);
            if (state == ActivityState.Completed)
            {
                ResultOrigin origin = ResultOrigin.Of(earlier, old);
                bool lacksApproval = spec.NeedsApproval && !earlier.Graph.Activities[old].NeedsApproval;
                refusal ??= lacksApproval ? "it was not approved"
                    : StandingSteps.IsCleanUp(earlier, old) ? "it was a clean-up, which each run needs" : null;
                if (spec.NeedsApproval && protocol() >= ProtocolVersion.ExactApprovals)
                {
                    refusal ??= ApprovalScope.ChangeSince(earlier, campaign, index, protocol());
                }

                if ((refusal ??= CheckOrigin(origin, spec)) is null)
                {
                    ActivityRecord source = earlier.Activities[old];
                    return CheckOf(campaign, index, origin, source.Holder.Agent, source.Outputs!, checksHost: false);
                }

                reason ??= refusal is { Length: > 0 } ? refusal : "its inputs changed";
                continue;
            }

            if (refusal is null && checkpoint is not null && campaign.Checkpoints.Of(index) is null)
            {
                campaign.Checkpoints.Set(index, checkpoint);
            }

            reason ??= $"it {(state == ActivityState.Failed ? "failed" : "did not complete")} in {earlier.Graph.Id}"
                + (refusal is { Length: > 0 } ? $", and {refusal}" : "");
        }

        return null;
    }

    // A dependency without data implies a side effect, which no digest captures.
    private string? CheckOrderingDependencies(CampaignRecord campaign, int index, CampaignRecord earlier)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        foreach (string name in spec.After.Count == 0 ? []
            : spec.After.Except(spec.Inputs.Select(input => (input.Ref as DataRef.Output)?.Activity ?? "")))
        {
            if (!HasSameEffect(campaign, name, earlier))
            {
                return $"it runs after '{Printable.Of(name)}', which ran again";
            }
        }

        if (spec.Service is { IsCall: true } use && !HasSameState(campaign, use, earlier))
        {
            return $"its service '{Printable.Of(use.Name)}' or a file that it names has changed, or an earlier "
                + "call of it ran again";
        }

        return campaign.Program is { } program && program.NewEffects.TryGetValue(earlier.Graph.Id, out var effect)
            && effect.From <= index
                ? $"its program has awaited '{Printable.Of(effect.Cause)}' before it, which ran again" : null;
    }

    // It does not matter how the service itself has ended. After an edit, its past calls stand like any step.
    private bool HasSameState(CampaignRecord campaign, ServiceUse use, CampaignRecord earlier) =>
        campaign.Graph.TryFind(use.Name, out int host) && earlier.Graph.TryFind(use.Name, out int old)
        && (PastOf(campaign) == earlier || new Fingerprint(campaign, host, protocol(), isForResume: true)
            .Matches(new Fingerprint(earlier, old, protocol(), isForResume: true)))
        && HasSameEffect(campaign, use.Previous, earlier);

    // Repeating an unchanged set-up restores the effect that it had.
    private bool HasSameEffect(CampaignRecord campaign, string name, CampaignRecord earlier)
    {
        if (!campaign.Graph.TryFind(name, out int index) || campaign.Graph.Activities[index].Expansion is not null
            || (campaign.Graph.Activities[index].RunsEachTime && PastOf(campaign) == earlier))
        {
            return true;
        }

        if (!earlier.Graph.TryFind(name, out int old) || earlier.Activities[old].State != ActivityState.Completed)
        {
            return false;
        }

        return campaign.Graph.Activities[index].RunsEachTime && protocol() >= ProtocolVersion.SafeStops
            ? new Fingerprint(campaign, index, protocol(), isForResume: true)
                .Matches(new Fingerprint(earlier, old, protocol(), isForResume: true))
            : ResultOrigin.Of(campaign, index).IsSameRun(ResultOrigin.Of(earlier, old));
    }

    private string? CheckOrigin(ResultOrigin origin, ActivitySpec spec)
    {
        bool isPlaced = origin.Producer.IsSite ? origin.IsAtSiteOf(spec.Placement)
            : spec.Placement == origin.Placement
                || capabilitiesOf(origin.Producer)?.MatchesPlacement(origin.Producer, spec.Placement) == true;
        return origin.Producer.IsSite && protocol() < ProtocolVersion.ContinuedDelegations
                ? $"it ran at {origin.Producer}"
            : !isPlaced ? $"it ran on {origin.Producer}, and is now placed on '{spec.Placement}'"
            : origin.Provenance.Inputs.Count == 0 && spec.Inputs.Any(Provenance.IsOutside)
                ? $"{origin.Producer} did not record the digests of its outside inputs"
            : null;
    }

    // Only the producer can tell whether its programs are still the same, so it has to be a member or a site.
    private ReuseCheck? FindRepeatable(CampaignRecord campaign, int index, MemberView view)
    {
        Placement placement = campaign.Graph.Activities[index].Placement;
        foreach ((ResultOrigin origin, OutputManifest outputs, _) in Repeatable.Of(KeyOf(campaign, index)))
        {
            if (origin.Producer.IsSite ? origin.IsAtSiteOf(placement)
                : view.Find(origin.Producer)?.Capabilities.MatchesPlacement(origin.Producer, placement) == true)
            {
                return CheckOf(campaign, index, origin, origin.Producer, outputs, checksHost: true);
            }
        }

        return null;
    }

    private static ReuseCheck CheckOf(
        CampaignRecord campaign, int index, ResultOrigin origin, AgentId holder, OutputManifest outputs,
        bool checksHost)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        bool isLazy = spec.IsIntermediate && !campaign.Graph.Children(index).IsEmpty
            && !spec.Outputs.Any(output => output is DataRef.Uri) && !campaign.Reuse.IsDemanded(index);
        return ReuseCheck.Of(spec, origin, holder, outputs, checksHost, needsOutputs: !isLazy);
    }
}
