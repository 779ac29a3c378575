using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>
/// The canonical form of a campaign's changes, which the host keeps for watchers and saves with a snapshot.
/// </summary>
public static class ChangeSnapshot
{
    // Marks figures with an environment. Those without one have the form that they had before protocol 12.
    private const int WithEnvironment = 2;

    // Marks figures with an environment, which may be empty, and automatic limits.
    private const int WithLimits = 3;

    /// <summary>Encodes all changes of a campaign, from its first.</summary>
    public static ReadOnlyMemory<byte> Save(IReadOnlyList<CampaignChange> changes)
    {
        SnapshotWriter to = new();
        (long micros, int activity) = (0, 0);
        to.AddEach(changes, change =>
        {
            to.Add(change.BrokerMicros - micros).Add(change.Activity - activity).Add((int)change.State)
                .Add(change.Attempt.Number).Add(change.Agent ?? default).Add((int)change.Code).Add(change.Message)
                .Add(FormOf(change.Figures));
            if (change.Figures is { Usage: var usage } figures)
            {
                to.Add(figures.StagedBytes).Add(figures.StagingMicros).Add(figures.RunMicros).Add(figures.KeepMicros)
                    .Add(usage.CpuMicros).Add(usage.PeakMemoryBytes).Add(usage.ReadBytes).Add(usage.WrittenBytes)
                    .Add(figures.IsReused).Add(figures.RerunReason);
                if (FormOf(figures) >= WithEnvironment)
                {
                    to.Add(figures.Environment);
                }

                if (FormOf(figures) == WithLimits)
                {
                    to.Add(figures.Granted.MemoryBytes).Add(figures.Granted.Micros);
                }
            }

            (micros, activity) = (change.BrokerMicros, change.Activity);
        });

        // Before protocol 24 the list is empty, and the form ends without it.
        int[] typed =
            [.. Enumerable.Range(0, changes.Count).Where(i => changes[i].Facts.AreStoredWith(changes[i].Message))];
        return (typed.Length == 0 ? to : to.AddEach(typed, i => to.Add(i).AddFacts(changes[i].Facts))).Written;
    }

    /// <summary>Decodes the changes of a campaign.</summary>
    /// <exception cref="FormatException">The bytes are malformed.</exception>
    public static CampaignChange[] Load(CampaignId campaign, ReadOnlyMemory<byte> bytes)
    {
        SnapshotReader from = new(bytes);
        (long number, long micros, int activity) = (0, 0, 0);
        CampaignChange[] changes = from.List(() => new CampaignChange(
            campaign,
            ++number,
            micros += from.Int64(),
            activity += from.Int32(),
            (ActivityState)from.Int32(),
            new Attempt(from.Int32()),
            from.Agent() is { Text.Length: > 0 } agent ? agent : null,
            (ErrorCode)from.Int32(),
            from.Text(),
            from.UpTo(WithLimits) is > 0 and var form ? FiguresFrom(from, form) : null));
        Dictionary<int, StatusFacts> typed = [];
        if (!from.IsAtEnd)
        {
            from.Each(() => typed[from.UpTo(changes.Length - 1)] = from.Facts());
        }

        for (int i = 0; i < changes.Length; i++)
        {
            StatusFacts facts = typed.GetValueOrDefault(i) ?? OlderTexts.OfMessage(changes[i].Code, changes[i].Message);
            changes[i] = facts == StatusFacts.None ? changes[i] : changes[i] with { Facts = facts };
        }

        return changes;
    }

    private static int FormOf(RunFigures? figures) => figures switch
    {
        null => 0,
        _ when figures.Granted != default => WithLimits,
        { Environment.Length: > 0 } => WithEnvironment,
        _ => 1,
    };

    private static RunFigures FiguresFrom(SnapshotReader from, int form) =>
        new(from.Int64(), from.Int64(), from.Int64(), from.Int64())
        {
            Usage = new ProgramUsage(from.Int64(), from.Int64(), from.Int64(), from.Int64()) is var usage
                && usage != ProgramUsage.None ? usage : ProgramUsage.None,
            IsReused = from.Flag(),
            RerunReason = from.Text(),
            Environment = form >= WithEnvironment ? from.Text() : "",
            Granted = form == WithLimits ? new(from.Int64(), from.Int64()) : default,
        };
}
