using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>The replicated state of the program of a campaign that was submitted open.</summary>
internal sealed class ProgramRecord
{
    internal ProgramState State { get; set; } = ProgramState.Running;

    internal bool IsOpen => State is ProgramState.Running or ProgramState.Absent;

    /// <summary>The number of its last append.</summary>
    internal int Appends { get; set; }

    /// <summary>The run of the program that made that append.</summary>
    internal long Writer { get; set; }

    /// <summary>When that was, in broker time.</summary>
    internal long HeardMicros { get; set; }

    /// <summary>The size of the appends that have added activities or files.</summary>
    internal long SizeBytes { get; set; }

    /// <summary>The unsuccessful activities that do not count against the campaign.</summary>
    internal SortedSet<int> Excused { get; } = [];

    /// <summary>While it is open: the messages of the failures, of which one may become the root cause.</summary>
    internal SortedDictionary<int, string> Failures { get; } = [];

    /// <summary>
    /// The first logged value of each activity that has lost it, since the program may have seen that.
    /// </summary>
    internal SortedDictionary<int, (Attempt Attempt, byte[] Value)> FirstValues { get; } = [];

    /// <summary>The activities that it has canceled, or whose cancellation by a user it has handled.</summary>
    internal SortedSet<int> Unwanted { get; } = [];

    /// <summary>The activities that it has added while the exception which ended it was on its way.</summary>
    internal SortedSet<int> CleanUps { get; } = [];

    /// <summary>Whether it has code that may add steps after a safe stop.</summary>
    internal bool HasCleanUp { get; set; }

    /// <summary>Its safe stop; null if none has begun.</summary>
    internal ProgramStop? Stop { get; set; }

    /// <summary>
    /// For each resumed campaign, the first activity that was added after an awaited effect which is not the one that
    /// the resumed campaign had, and the step with that effect.
    /// </summary>
    internal SortedDictionary<CampaignId, (int From, string Cause)> NewEffects { get; } = [];

    internal void Save(SnapshotWriter to)
    {
        to.Add((int)State).Add(Appends).Add(Writer).Add(HeardMicros).Add(SizeBytes)
            .AddEach(Excused, index => to.Add(index))
            .AddSorted(Failures, (index, message) => to.Add(index).Add(message))
            .AddSorted(FirstValues, (index, first) => to.Add(index).Add(first.Attempt.Number).Add(first.Value));

        // It is the last part of a campaign's image, which under protocol 24 ends here.
        if (HasCleanUp || Stop is not null || NewEffects.Count + Unwanted.Count + CleanUps.Count > 0)
        {
            to.AddTagged(
                (1, HasCleanUp, () => to.Add(true)),
                (2, Stop is not null, () => to.Add((int)Stop!.End).Add(Stop.Reason).Add(Stop.DueMicros)),
                (3, NewEffects.Count > 0,
                    () => to.AddSorted(NewEffects, (id, effect) => to.Add(id).Add(effect.From).Add(effect.Cause))),
                (4, Unwanted.Count > 0, () => to.AddEach(Unwanted, index => to.Add(index))),
                (5, CleanUps.Count > 0, () => to.AddEach(CleanUps, index => to.Add(index))));
        }
    }

    internal static ProgramRecord Load(SnapshotReader from, int activities)
    {
        ProgramRecord program = new()
        {
            State = (ProgramState)from.UpTo((int)ProgramState.Canceled),
            Appends = from.Int32(),
            Writer = from.Int64(),
            HeardMicros = from.Int64(),
            SizeBytes = from.Int64(),
        };
        program.Excused.UnionWith(from.List(Index));
        from.Each(() => program.Failures.Add(Index(), from.Text()));
        from.Each(() => program.FirstValues.Add(Index(), (new Attempt(from.Int32()), from.Bytes().ToArray())));
        if (!from.IsAtEnd)
        {
            from.Tagged(
                (1, () => program.HasCleanUp = from.Flag()),
                (2, () => program.Stop =
                    new((ProgramState)from.UpTo((int)ProgramState.Canceled), from.Text(), from.Int64())),
                (3, () => from.Each(() => program.NewEffects.Add(from.Campaign(), (Index(), from.Text())))),
                (4, () => program.Unwanted.UnionWith(from.List(Index))),
                (5, () => program.CleanUps.UnionWith(from.List(Index))));
        }

        return program;

        int Index() => from.UpTo(activities - 1);
    }
}
