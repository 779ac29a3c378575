using Swarm.Core.Primitives;

namespace Swarm.Core.Messages;

/// <summary>The canonical form of <see cref="StatusFacts"/>, in snapshots and in an agent's records of runs.</summary>
public static class FactsSnapshot
{
    // The bits of one number.
    private const int LeftoversKept = 1;
    private const int Printed = 2;
    private const int Retried = 4;

    public static ReadOnlyMemory<byte> Save(StatusFacts facts) => new SnapshotWriter().AddFacts(facts).Written;

    /// <exception cref="FormatException">The bytes are malformed.</exception>
    public static StatusFacts Load(ReadOnlyMemory<byte> bytes) => new SnapshotReader(bytes).Facts();

    internal static SnapshotWriter AddFacts(this SnapshotWriter to, StatusFacts facts) =>
        facts == StatusFacts.None ? to.Add(false) : to.Add(true)
            .Add((int)facts.Cause).AddNumber(facts.ExitCode).AddNumber(facts.Signal).AddText(facts.Worker)
            .AddWait(facts.Wait).Add(facts.IsOfPart).Add(facts.Output).Add(facts.Location).Add(facts.Exception)
            .Add((int)facts.LastCode).Add(facts.HasSavedCheckpoint).AddText(facts.SuspectGroup)
            .AddNumber(facts.LeftoverLine)
            .Add((facts.AreLeftoversKept ? LeftoversKept : 0) | (facts.HasPrinted ? Printed : 0)
                | (facts.IsRetried ? Retried : 0))
            .AddClaim(facts.Claim).AddCovered(facts.Covered);

    internal static StatusFacts Facts(this SnapshotReader from) => !from.Flag() ? StatusFacts.None : new()
    {
        Cause = (StatusCause)from.Int32(),
        ExitCode = from.Number(),
        Signal = from.Number(),
        Worker = from.Optional(from.Text),
        Wait = from.Wait(),
        IsOfPart = from.Flag(),
        Output = from.Text(),
        Location = from.Text(),
        Exception = from.Text(),
        LastCode = (ErrorCode)from.Int32(),
        HasSavedCheckpoint = from.Flag(),
        SuspectGroup = from.Optional(from.Text),
        LeftoverLine = from.Number(),
        AreLeftoversKept = from.Int32() is var flags && (flags & LeftoversKept) != 0,
        HasPrinted = (flags & Printed) != 0,
        IsRetried = (flags & Retried) != 0,
        Claim = from.Flag() ? from.Digest() : null,
        Covered = from.Flag() ? (from.Text(), from.Wait()) : null,
    };

    private static SnapshotWriter AddNumber(this SnapshotWriter to, int? number) =>
        number is { } some ? to.Add(true).Add(some) : to.Add(false);

    private static SnapshotWriter AddText(this SnapshotWriter to, string? text) =>
        to.AddOptional(text, some => to.Add(some));

    private static SnapshotWriter AddWait(this SnapshotWriter to, Wait? wait) =>
        to.AddOptional(wait, some => to.Add((int)some.Kind).Add(some.Subject).Add(some.UntilMicros));

    private static SnapshotWriter AddClaim(this SnapshotWriter to, Digest? claim) =>
        claim is { } digest ? to.Add(true).Add(digest) : to.Add(false);

    private static SnapshotWriter AddCovered(this SnapshotWriter to, (string Text, Wait? Wait)? covered) =>
        covered is var (text, wait) ? to.Add(true).Add(text).AddWait(wait) : to.Add(false);

    private static int? Number(this SnapshotReader from) => from.Flag() ? from.Int32() : null;

    private static Wait? Wait(this SnapshotReader from) =>
        from.Optional(() => new Wait((WaitKind)from.Int32(), from.Text()) { UntilMicros = from.Int64() });
}
