using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>An activity's wait, from the attempt that met an outage until one gets past it.</summary>
/// <param name="Outage">What its last attempt met.</param>
/// <param name="SinceMicros">When it began, in broker time.</param>
/// <param name="UntilMicros">When the activity gets its last try.</param>
/// <param name="Tries">How many attempts have met an outage.</param>
/// <param name="IsHeld">Whether it is kept out of the ready set. Otherwise it is trying.</param>
/// <param name="Text">What users are told.</param>
internal sealed record OutageWait(
    Outage Outage, long SinceMicros, long UntilMicros, int Tries, bool IsHeld, string Text)
{
    internal StatusNote Note => new(Text, StatusFacts.Of(Outage.WaitUntil(UntilMicros)));

    internal static OutageWait Load(SnapshotReader from) => new(
        new Outage((OutageKind)from.UpTo((int)OutageKind.Permanent), from.Text(), from.Flag()),
        from.Int64(), from.Int64(), from.Int32(), from.Flag(), from.Text());

    internal void Save(SnapshotWriter to) => to.Add((int)Outage.Kind).Add(Outage.Name).Add(Outage.IsConfirmed)
        .Add(SinceMicros).Add(UntilMicros).Add(Tries).Add(IsHeld).Add(Text);
}
