using System.Text;
using System.Text.Json;

namespace Swarm.Simulation.Runs;

/// <summary>The totals of many runs, saved to a file between slices of a long run.</summary>
internal sealed class SimulationTotals
{
    private static readonly JsonSerializerOptions s_json = new() { WriteIndented = true };

    public ulong From { get; set; }

    public ulong Next { get; set; }

    /// <summary>Runs that count: see <see cref="SimScale.Schedule"/>, and at least 5,000 steps.</summary>
    public long Schedules { get; set; }

    /// <summary>Runs that passed but were too small to count.</summary>
    public long Short { get; set; }

    public long Steps { get; set; }

    public long Messages { get; set; }

    public long Activities { get; set; }

    public long Attempts { get; set; }

    public long Decisions { get; set; }

    /// <summary>Slots that were opened while an earlier one of the bucket was.</summary>
    public long Early { get; set; }

    public long Entries { get; set; }

    public long Cuts { get; set; }

    /// <summary>Runs with real signatures.</summary>
    public long RealSigned { get; set; }

    /// <summary>The number of revocations, summed over all processes.</summary>
    public long Revocations { get; set; }

    public long Campaigns { get; set; }

    public long Completed { get; set; }

    public long VirtualSeconds { get; set; }

    public double Seconds { get; set; }

    public long PeakMemoryBytes { get; set; }

    public SortedDictionary<string, long> FaultKinds { get; set; } = [];

    public SortedDictionary<ulong, string> Failures { get; set; } = [];

    /// <summary>Loads saved totals, or starts new ones if there is no file.</summary>
    internal static SimulationTotals Load(string? path, ulong from)
    {
        bool isThere = path is not null && File.Exists(path);
        SimulationTotals? totals =
            isThere ? JsonSerializer.Deserialize<SimulationTotals>(File.ReadAllText(path!)) : null;
        return totals is null ? new SimulationTotals { From = from, Next = from }
            : totals.From == from ? totals
            : throw new ArgumentException($"{path} holds runs from seed {totals.From}; pass --from {totals.From}");
    }

    internal void Save(string? path)
    {
        if (path is not null)
        {
            File.WriteAllText(path + ".new", JsonSerializer.Serialize(this, s_json));
            File.Move(path + ".new", path, overwrite: true);
        }
    }

    /// <summary>Adds a run that has ended.</summary>
    internal void Add(Simulator run, bool isReal)
    {
        RealSigned += isReal ? 1 : 0;
        Revocations += run.Revocations;
        bool counts = run.Agents is >= 4 and <= 10 && run.Activities >= 50 && run.Steps >= 5_000
            && run.Plan.Kinds.Count >= 2;
        Schedules += counts ? 1 : 0;
        Short += counts ? 0 : 1;
        Steps += run.Steps;
        Messages += run.Messages;
        Activities += run.Activities;
        Attempts += run.Runs;
        Decisions += run.Decisions;
        Early += run.Early;
        Entries += run.Entries;
        Cuts += run.Cuts;
        Campaigns += run.Campaigns;
        Completed += run.Completed;
        VirtualSeconds += run.ElapsedMicros / 1_000_000;
        foreach (string kind in run.Plan.Kinds)
        {
            FaultKinds[kind] = FaultKinds.GetValueOrDefault(kind) + 1;
        }
    }

    /// <summary>Adds the totals of other seeds.</summary>
    internal void Add(SimulationTotals other)
    {
        From = Math.Min(From, other.From);
        Next = Math.Max(Next, other.Next);
        Schedules += other.Schedules;
        Short += other.Short;
        RealSigned += other.RealSigned;
        Revocations += other.Revocations;
        Steps += other.Steps;
        Messages += other.Messages;
        Activities += other.Activities;
        Attempts += other.Attempts;
        Decisions += other.Decisions;
        Early += other.Early;
        Entries += other.Entries;
        Cuts += other.Cuts;
        Campaigns += other.Campaigns;
        Completed += other.Completed;
        VirtualSeconds += other.VirtualSeconds;
        Seconds += other.Seconds;
        PeakMemoryBytes = Math.Max(PeakMemoryBytes, other.PeakMemoryBytes);
        foreach ((string kind, long runs) in other.FaultKinds)
        {
            FaultKinds[kind] = FaultKinds.GetValueOrDefault(kind) + runs;
        }

        foreach ((ulong seed, string failure) in other.Failures)
        {
            Failures[seed] = failure;
        }
    }

    /// <summary>Serializes the totals as one line of JSON.</summary>
    internal string ToLine() => JsonSerializer.Serialize(this);

    /// <summary>Parses the output of <see cref="ToLine"/>.</summary>
    internal static SimulationTotals OfLine(string line) => JsonSerializer.Deserialize<SimulationTotals>(line)!;

    /// <inheritdoc/>
    public override string ToString()
    {
        StringBuilder text = new();
        text.AppendLine($"seeds {From} to {Next - 1}: {Schedules} schedules and {Short} shorter runs, "
            + $"{RealSigned} with real signatures, {Failures.Count} failed");
        text.AppendLine($"{Steps:N0} steps, {Messages:N0} messages, {Activities:N0} activities in {Attempts:N0} "
            + $"attempts, {Decisions:N0} decisions, {Early:N0} slots opened early, {Entries:N0} entries, "
            + $"{Cuts:N0} members removed");
        text.AppendLine($"{Completed:N0} of {Campaigns:N0} campaigns completed, the others failed or were canceled");
        text.AppendLine($"{VirtualSeconds:N0} s of virtual time in {Seconds:N0} s: {(Schedules + Short) / Seconds:F1} "
            + $"runs/s, {Steps / Seconds:N0} steps/s; at most {PeakMemoryBytes >> 20} MiB");
        text.Append("runs with each kind of fault: "
            + string.Join(", ", FaultKinds.Select(kind => $"{kind.Key} {kind.Value}")));
        return text.ToString();
    }
}
