using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Sites;

namespace Swarm.Core.Queries;

/// <summary>What a gateway decides about the attempts that another site holds. Replay does not depend on it.</summary>
public sealed class OutboundDecisions
{
    private readonly ReplicatedState _state;
    private readonly CoreQueries _core;

    internal OutboundDecisions(ReplicatedState state, CoreQueries core) => (_state, _core) = (state, core);

    /// <summary>The delegations that a site should hold. Reuse checks beyond its limit wait.</summary>
    /// <param name="link">The site.</param>
    /// <param name="known">The delegation that the caller has for an activity already, or null.</param>
    public Delegation[] Wanted(SiteLink link, Func<ActivityId, Delegation?> known) =>
    [
        .. _core.Sites.DelegatedTo(link).Select(id => (Id: id, Campaign: _state.Ledger.Find(id.Campaign)!))
            .OrderBy(one => (one.Campaign.IsReuseCheck(one.Id.Index), known(one.Id) is null))
            .Take(SiteTerms.MaxDelegations)
            .Select(one => known(one.Id) is { } old
                && old.Order.Attempt == one.Campaign.Activities[one.Id.Index].Attempt
                    ? old : DelegationOf(link, one.Campaign, one.Id.Index)),
    ];

    /// <summary>Chooses the outputs of a delegation that come home before its result counts.</summary>
    /// <returns>A filter that any thread may use; null if the log cannot record that.</returns>
    public Func<IReadOnlyList<OutputFile>, OutputFile[]>? ResultsOf(Delegation delegation)
    {
        ((CampaignId id, int index), ActivitySpec spec) = (delegation.Order.Activity, delegation.Order.Spec);
        if (_core.Protocol < ProtocolVersion.HostedLifetime || _state.Ledger.Find(id) is not { } campaign)
        {
            return null;
        }

        // What a reader may use at the other site stays there. So does what has a named destination.
        CampaignGraph graph = campaign.Graph;
        string[] read =
        [
            .. graph.Children(index).ToArray().Select(child => graph.Activities[child])
                .Where(reader => !RunsAtHome(campaign, reader, delegation.Site)).SelectMany(reader => reader.Inputs)
                .Select(input => input.Ref).OfType<DataRef.Output>().Where(output => output.Activity == spec.Name)
                .Select(output => ResultLayout.FirstSegmentOf(output.Path)).Distinct(),
        ];
        bool isIntermediate = spec.IsIntermediate && !graph.Children(index).IsEmpty;
        ResultLayout layout = isIntermediate ? new([], [""]) : new(spec.Results, read);
        HashSet<string> named =
            [.. spec.Outputs.Where(one => one is DataRef.At or DataRef.Uri).Select(one => one.BaseName)];
        return files =>
        {
            HashSet<string> results =
                [.. layout.Place("", [.. files.Select(one => one.Path)]).Select(one => one.Output)];
            results.RemoveWhere(path => named.Contains(ResultLayout.FirstSegmentOf(path)));
            return [.. files.Where(file => results.Contains(file.Path))];
        };
    }

    /// <summary>
    /// The delegations that a finished campaign no longer needs, each with the outputs that must still be at this site.
    /// Those of an unsuccessful activity stay, for a retry to continue. Any thread may enumerate them.
    /// </summary>
    /// <exception cref="CampaignArchivedException">The host has to open it first.</exception>
    public IEnumerable<(CampaignId Id, OutputManifest? AtHome)> Releasable(SiteLink link, CampaignId id)
    {
        CampaignRecord? campaign = _core.Find(id)?.Record;
        List<(int Index, Attempt Attempt, OutputManifest? AtHome)> attempts = [];
        for (int i = 0; campaign is { IsFinal: true } && i < campaign.Activities.Length; i++)
        {
            if (campaign.Activities[i] is not { State: ActivityState.Completed } done)
            {
                continue;
            }

            for (Attempt earlier = Attempt.First; earlier < done.Attempt; earlier = earlier.Next)
            {
                attempts.Add((i, earlier, null));
            }

            bool isSpent = campaign.State == ActivityState.Completed && campaign.Graph.Activities[i].IsIntermediate
                && !campaign.Graph.Children(i).IsEmpty;
            if (done.Holder == link.Holder && (isSpent || campaign.IsBroughtHome(i)))
            {
                attempts.Add((i, done.Attempt, isSpent ? null : done.Outputs));
            }
        }

        (string own, Digest swarm) = (_state.Sites.Name, _state.Views.Swarm);
        return attempts.Select(
            one => (Delegation.IdOf(own, swarm, link.Holder, new ActivityId(id, one.Index), one.Attempt), one.AtHome));
    }

    private Delegation DelegationOf(SiteLink link, CampaignRecord campaign, int index)
    {
        RunOrder order = campaign.OrderOf(index, campaign.Activities[index].Attempt);
        return new Delegation(_core.Sites.IdOf(link, order.Activity, order.Attempt), link.Site, order)
        {
            CanRunAtHome = order.Reuse is null
                && _core.View.Members.Any(member => _core.GetRefusalReason(member, campaign.Owner, order.Spec) is null),
            EarlierSource = order.Reuse is { NeedsOutputs: true, Provenance.IsAtHome: false } earlier
                ? SourceOf(link, campaign, order.Spec.Name, earlier) : null,
        };
    }

    // The campaign that made the outputs may have been deleted since another adopted them.
    private CampaignId SourceOf(SiteLink link, CampaignRecord campaign, string name, ReuseCandidate candidate)
    {
        foreach (CampaignRecord earlier in _state.Ledger.Finder.ResumedBy(campaign))
        {
            if (earlier.Graph.TryFind(name, out int old) && earlier.Activities[old] is var record
                && record.Holder == link.Holder && record.Outputs?.Digest == candidate.Outputs.Digest
                && !earlier.Reuse.IsUnverified(old))
            {
                return _core.Sites.IdOf(link, new ActivityId(earlier.Graph.Id, old), record.Attempt);
            }
        }

        return _core.Sites.IdOf(link, candidate.Activity, candidate.Attempt);
    }

    private bool RunsAtHome(CampaignRecord campaign, ActivitySpec reader, string site) =>
        reader.Expansion is not { IsDone: false }
        && (DelegationRules.GetRefusalReason(campaign.Graph, campaign.Owner, reader, site) is not null
            || KeptData.GetRefusalReason(campaign.Graph, reader) is not null
            || (reader.Placement.Agent is not null
                && _core.View.Members.Any(one => one.Capabilities.MatchesPlacement(one.Agent, reader.Placement))));
}
