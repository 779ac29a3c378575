using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Decisions;
using Swarm.Core.State.Membership;
using Swarm.Core.State.Snapshots;

namespace Swarm.Core.State;

internal sealed partial class ReplicatedState
{
    /// <summary>Reads the start of an image: the part that the verifier of log entries needs too.</summary>
    /// <returns>The log's time.</returns>
    internal static long LoadAgreement(SnapshotReader from, MembershipState views, DecisionState decisions)
    {
        long brokerMicros = from.Int64();
        SnapshotReader.LoadWhole(() =>
        {
            views.Load(from);
            decisions.Load(from, views);
        });
        return brokerMicros;
    }

    /// <summary>Takes the state of a snapshot, before any entry is applied.</summary>
    /// <exception cref="FormatException">The image is malformed.</exception>
    internal void Load(StateImage image)
    {
        Invariant.That(AppliedSequence == 0, "a checkpoint is loaded before the log is read");
        SnapshotReader.LoadWhole(() => LoadParts(image));
    }

    private void LoadParts(StateImage image)
    {
        SnapshotReader from = new(image.State);
        AppliedSequence = image.Sequence;
        BrokerMicros = LoadAgreement(from, Views, _decisions);
        WorkMicros = from.Int64();
        Snapshots.Load(image);
        Rings.Load(from);
        if (Views.Protocol >= ProtocolVersion.Workers)
        {
            _workers.Load(from, Views.View, Views.Protocol);
        }

        BeginEntry();
        Ledger.Load(from, image, View);
        ProposerShares.Load(from);
        History.Load(from);
        Kinds.Load(from, hasSizes: Views.Protocol >= ProtocolVersion.InputSizes);
        Performance.Load(from);
        Backoff.Load(from);
        Triggers.Load(from);
        if (Views.Protocol >= ProtocolVersion.DataSetTriggers)
        {
            Triggers.LoadAdditions(from, Views.Protocol);
        }

        if (Views.Protocol >= ProtocolVersion.SchedulingObjectives)
        {
            SharedPolicy.Load(from);
            AdoptSharedPolicy();
        }

        if (Views.Protocol >= ProtocolVersion.Federation)
        {
            Sites.Load(from);
        }

        if (Views.Protocol >= ProtocolVersion.Retention)
        {
            Retention.Load(from);
            Ledger.Archive.Pins.Load(from);
        }

        if (Views.Protocol >= ProtocolVersion.Copies)
        {
            Copies.Load(from);
        }

        if (!from.IsAtEnd)
        {
            from.Tagged((1, () => Ledger.Instruments.Load(from)), (2, () => Ledger.Services.Load(from)));
        }

        from.End();
    }

    private Effect.SaveSnapshot TakeSnapshot()
    {
        (List<CampaignImage> archived, List<CampaignId> unchanged, ArchiveLocation[] released) =
            Ledger.Archive.ArchiveFinished(AppliedSequence);
        History.Retain(campaign => Ledger.Find(campaign) is not null);
        Backoff.Retain(campaign => Ledger.Find(campaign) is not null);
        Performance.Like?.Retain(campaign => Ledger.Find(campaign) is not null);
        Kinds.ClearCaches();
        Performance.ClearCaches();
        return new Effect.SaveSnapshot(Save(), SnapshotState.SignersOf(Views, AppliedSequence))
        {
            Archived = archived,
            Unchanged = unchanged,
            Released = released,
            RewritesPacks = Views.Protocol >= ProtocolVersion.RewrittenPacks,
        };
    }

    /// <summary>The state in its canonical form.</summary>
    internal StateImage Save()
    {
        SnapshotWriter to = new();
        Views.Save(to.Add(BrokerMicros));
        _decisions.Save(to);
        Rings.Save(to.Add(WorkMicros));
        if (Views.Protocol >= ProtocolVersion.Workers)
        {
            _workers.Save(to, Views.Protocol);
        }

        Ledger.Save(to, Views.Protocol);
        ProposerShares.Save(to);
        History.Save(to);
        Kinds.Save(to, hasSizes: Views.Protocol >= ProtocolVersion.InputSizes);
        Performance.Save(to);
        Backoff.Save(to);
        Triggers.Save(to);
        if (Views.Protocol >= ProtocolVersion.DataSetTriggers)
        {
            Triggers.SaveAdditions(to, Views.Protocol);
        }

        if (Views.Protocol >= ProtocolVersion.SchedulingObjectives)
        {
            SharedPolicy.Save(to);
        }

        if (Views.Protocol >= ProtocolVersion.Federation)
        {
            Sites.Save(to);
        }

        if (Views.Protocol >= ProtocolVersion.Retention)
        {
            Retention.Save(to);
            Ledger.Archive.Pins.Save(to);
        }

        (bool hasInstruments, bool hasServices) = (Ledger.Instruments.All.Count > 0, Ledger.Services.Hosts.Count > 0);
        Copies.Save(to, isLast: !hasInstruments && !hasServices);

        // Under protocol 24 the state ends here.
        if (hasInstruments || hasServices)
        {
            to.AddTagged(
                (1, hasInstruments, () => Ledger.Instruments.Save(to)),
                (2, hasServices, () => Ledger.Services.Save(to)));
        }

        return new StateImage(
            AppliedSequence,
            to.Written,
            [.. Ledger.Campaigns.Select(campaign => campaign.Save())],
            Ledger.Archive.Catalog.Save());
    }
}
