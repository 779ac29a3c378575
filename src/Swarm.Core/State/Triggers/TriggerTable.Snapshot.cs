using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Triggers;

internal sealed partial class TriggerTable
{
    internal void Save(SnapshotWriter to) => to
        .AddEach(All, trigger => Save(to, trigger))
        .AddSorted(_removed, (digest, micros) => to.Add(digest).Add(micros));

    internal void Load(SnapshotReader from)
    {
        foreach (TriggerRecord trigger in from.List(() => LoadTrigger(from)))
        {
            _triggers.Add(trigger.Terms.Name, trigger);
        }

        from.Each(() => _removed.Add(from.Digest(), from.Int64()));
    }

    /// <summary>Saves what protocols 17, 24 and 25 add.</summary>
    internal void SaveAdditions(SnapshotWriter to, int protocol)
    {
        foreach (TriggerRecord trigger in All)
        {
            to.AddOptional(
                trigger.Terms.Sets, sets => to.Add(sets.Marker).Add(sets.Suffixes).Add(sets.IncompleteMicros));
            to.Add(trigger.Origin.Digest).Add(trigger.Origin.Micros);
            if (protocol >= ProtocolVersion.ExemptWaits)
            {
                to.Add(trigger.Terms.ExemptsWaiting);
            }

            if (protocol >= ProtocolVersion.UnseenWriters)
            {
                long unseen = trigger.Terms.UnseenSettleMicros;
                to.AddTagged((1, unseen != 0, () => to.Add(unseen)));
            }
        }

        if (protocol >= ProtocolVersion.UnseenWriters)
        {
            to.AddTagged((1, !Superseded.IsEmpty, () => Superseded.Save(to)));
        }
    }

    internal void LoadAdditions(SnapshotReader from, int protocol)
    {
        foreach (TriggerRecord trigger in All.ToList())
        {
            DataSetTerms? sets = from.Optional(() => new DataSetTerms(from.Text(), from.Text(), from.Int64()));
            (Digest, long) origin = (from.Digest(), from.Int64());
            bool exempts = protocol >= ProtocolVersion.ExemptWaits && from.Flag();
            long unseen = 0;
            if (protocol >= ProtocolVersion.UnseenWriters)
            {
                from.Tagged((1, () => unseen = from.Int64()));
            }

            TriggerTerms terms =
                trigger.Terms with { Sets = sets, ExemptsWaiting = exempts, UnseenSettleMicros = unseen };
            _triggers[terms.Name] =
                trigger with { Definition = trigger.Definition with { Terms = terms }, Origin = origin };
        }

        if (protocol >= ProtocolVersion.UnseenWriters)
        {
            from.Tagged((1, () => Superseded.Load(from)));
        }
    }

    private static void Save(SnapshotWriter to, TriggerRecord trigger)
    {
        (TriggerDefinition definition, TriggerTerms terms) = (trigger.Definition, trigger.Terms);
        to.Add(terms.Name).Add(terms.ExpiresMicros).Add(terms.Concurrency).Add(terms.RateCount).Add(terms.RateMicros)
            .AddOptional(terms.Folder, folder => to.Add(folder.ToString())).Add(terms.Pattern).Add(terms.BatchSize)
            .Add(terms.BatchWaitMicros).Add(terms.SettleMicros).Add(terms.TakesExisting).Add(terms.Cron)
            .Add(terms.TimeZone);
        to.Add(definition.Digest).Add(definition.Bytes.Span).Add(definition.CampaignName).AddEach(
            definition.Files,
            file => to.Add(file.Path).Add(file.SizeBytes).Add(file.Digest).Add(file.Executable).Add(file.Source));
        to.Add(trigger.Owner.Name).Add(trigger.Owner.Groups).AddOptional(
            trigger.Owner.Proof,
            proof => to.AddEach(proof.Certificates, one => to.Add(one.Span)).Add(proof.Signature.Span));
        to.Add(trigger.AddedMicros).Add(trigger.IsPaused).Add(trigger.Fired).Add(trigger.FiredMicros)
            .AddEach(trigger.Campaigns, id => to.Add(id)).Add(trigger.DueMicros)
            .Add(trigger.Cursor.Path).Add(trigger.Cursor.ChangedNanos).Add(trigger.Cursor.Mark)
            .AddEach(trigger.LastMarks, mark => to.Add(mark))
            .Add(trigger.Period.StartMicros).Add(trigger.Period.Count).Add(trigger.LastRequestMicros);
    }

    private static TriggerRecord LoadTrigger(SnapshotReader from)
    {
        ReadOnlyMemory<byte> Copy() => from.Bytes().ToArray();
        TriggerTerms terms = new(from.Text(), from.Int64(), from.Int32(), from.Int32(), from.Int64())
        {
            Folder = from.Optional(() => DataRef.Parse(from.Text())) as DataRef.At,
            Pattern = from.Text(),
            BatchSize = from.Int32(),
            BatchWaitMicros = from.Int64(),
            SettleMicros = from.Int64(),
            TakesExisting = from.Flag(),
            Cron = from.Text(),
            TimeZone = from.Text(),
        };
        TriggerDefinition definition = new(terms, from.Digest(), Copy())
        {
            CampaignName = from.Text(),
            Files = from.List(
                () => new CarriedFile(from.Text(), from.Int64(), from.Digest(), from.Flag()) { Source = from.Text() }),
        };
        CampaignOwner owner =
            new(from.Text(), from.Texts()) { Proof = from.Optional(() => new OwnerProof(from.List(Copy), Copy())) };
        return new TriggerRecord(definition, owner, from.Int64())
        {
            IsPaused = from.Flag(),
            Fired = from.Int64(),
            FiredMicros = from.Int64(),
            Campaigns = from.List(from.Campaign),
            DueMicros = from.Int64(),
            Cursor = new TriggerFile(from.Text(), from.Int64(), from.UInt64()),
            LastMarks = from.List(from.UInt64),
            Period = (from.Int64(), from.Int32()),
            LastRequestMicros = from.Int64(),
        };
    }
}
