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

    internal void Save(SnapshotWriter to) => to
        .Add((int)State).Add(Appends).Add(Writer).Add(HeardMicros).Add(SizeBytes)
        .AddEach(Excused, index => to.Add(index))
        .AddSorted(Failures, (index, message) => to.Add(index).Add(message))
        .AddSorted(FirstValues, (index, first) => to.Add(index).Add(first.Attempt.Number).Add(first.Value));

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
        return program;

        int Index() => from.UpTo(activities - 1);
    }
}
