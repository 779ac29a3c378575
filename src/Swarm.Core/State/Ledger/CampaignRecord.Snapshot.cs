using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal sealed partial class CampaignRecord
{
    internal static CampaignRecord Load(CampaignImage image)
    {
        SnapshotReader from = new(image.State);
        CampaignRecord campaign = new(image.Submission, from.UInt64(), image.AcceptedMicros)
        {
            HasControls = from.Flag(),
            LastRequestMicros = from.Int64(),
            EndedMicros = from.Int64(),
            State = (ActivityState)from.Int32(),
            LastChange = from.Int64(),
            RootCause = from.Int32(),
            RootCauseMessage = from.Text(),
        };
        SnapshotReader.LoadWhole(() => campaign.LoadActivities(from));
        from.End();
        return campaign;
    }

    internal CampaignImage Save()
    {
        SnapshotWriter to = new();
        to.Add(Accepted).Add(HasControls).Add(LastRequestMicros).Add(EndedMicros).Add((int)State).Add(LastChange)
            .Add(RootCause).Add(RootCauseMessage);
        foreach (ActivityRecord record in Activities)
        {
            record.Save(to);
        }

        to.AddSorted(_failedAt, (index, agents) => to.Add(index).AddEach(agents, agent => to.Add(agent)))
            .AddSorted(_notes, (index, note) => to.Add(index).Add(note.Text))
            .AddSorted(_raised ?? [], (index, spec) => to
                .Add(index).Add(spec.Resources).Add(spec.TimeLimit?.Ticks ?? -1 - RaisedWalltimeTicks(index)));
        Checkpoints.Save(to);
        Reuse.Save(to);
        to.AddSorted(Gates, (index, gate) => to.Add(index).Add(gate.Change).Add((int)gate.Event));

        // Each of these parts came with a later protocol, so the image ends after the last that is not empty.
        KeyValuePair<int, StatusNote>[] typed = [.. _notes.Where(one => !one.Value.Facts.IsRead)];
        bool hasSteering = Program is not null || !Starts.IsEmpty || PauseEnds.Count > 0 || !Sizes.IsEmpty;
        bool hasNotes = typed.Length > 0 || hasSteering;
        if (Reuse.Outdated.Count > 0 || !Failures.IsEmpty || hasNotes)
        {
            to.AddEach(Reuse.Outdated, index => to.Add(index));
        }

        if (!Failures.IsEmpty || hasNotes)
        {
            Failures.Save(to);
        }

        if (hasNotes)
        {
            to.AddSorted(typed, (index, note) => to.Add(index).AddFacts(note.Facts));
        }

        if (hasSteering)
        {
            Starts.Save(to);
            to.AddSorted(PauseEnds, (index, end) => to.Add(index).Add(end));
            Sizes.Save(to);
        }

        Program?.Save(to);
        return new CampaignImage(Submission, AcceptedMicros, to.Written);
    }

    private void LoadActivities(SnapshotReader from)
    {
        for (int i = 0; i < Activities.Length; i++)
        {
            ActivityRecord record = ActivityRecord.Load(from);
            Set(i, record.State);
            SetAttempt(i, record.Attempt);
            SetOutputs(i, record.Outputs);
            Activities[i] = record;
        }

        from.Each(() => _failedAt.Add(from.Int32(), [.. from.List(from.Agent)]));
        from.Each(() => _notes.Add(from.Int32(), StatusNote.Read(from.Text())));
        from.Each(() =>
        {
            int index = from.Int32();
            ActivitySpec spec = Graph.Activities[index] with { Resources = from.Resources() };
            Raise(index, from.Int64() switch
            {
                -1 => spec with { TimeLimit = null },
                < -1 and var ticks => BatchSystems.WithWalltime(spec, TimeSpan.FromTicks(-1 - ticks)),
                var ticks => spec with { TimeLimit = TimeSpan.FromTicks(ticks) },
            });
        });
        Checkpoints.Load(from);
        Reuse.Load(from, Graph);
        from.Each(() => Gates.Add(from.Int32(), new OpenGate(from.Int64(), (HookEvent)from.Int32())));
        Reuse.Outdated.UnionWith(from.IsAtEnd ? [] : from.List(from.Int32));
        if (!from.IsAtEnd)
        {
            Failures.Load(from);
        }

        foreach ((int index, StatusFacts facts) in from.IsAtEnd ? [] : from.List(() => (from.Int32(), from.Facts())))
        {
            _notes[index] = _notes[index] with { Facts = facts };
        }

        if (!from.IsAtEnd)
        {
            Starts.Load(from, Activities.Length);
            from.Each(() => PauseEnds.Add(from.UpTo(Activities.Length - 1), from.Int64()));
            Sizes.Load(from, Activities.Length);
        }

        Program = from.IsAtEnd ? null : ProgramRecord.Load(from, Activities.Length);
    }

    // Only an activity without a time limit has one, so an image stores it in that place, below -1.
    private long RaisedWalltimeTicks(int index) =>
        BatchSystems.WalltimeOf(Spec(index)) is { } time && time != BatchSystems.WalltimeOf(Graph.Activities[index])
            ? time.Ticks : 0;
}
