using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

internal partial struct ActivityRecord
{
    internal static ActivityRecord Load(SnapshotReader from) => new()
    {
        _state = (byte)from.Int32(),
        Attempt = new Attempt(from.Int32()),
        WasReady = from.Flag(),
        WasLate = from.Flag(),
        IsSuspect = from.Flag(),
        Tries = (ushort)from.Int32(),
        Releases = (ushort)from.Int32(),
        DelayMillis = from.Int32(),
        OpenParents = from.Int32(),
        Holder = from.Key(),
        Outputs = from.Flag() ? from.Manifest() : null,
        ReadyMicros = from.Int64(),
        BeganMicros = from.Int64(),
        _readyOrBegan = from.Int64(),
        DeadlineMicros = from.Int64(),
    };

    // The urgency is left out, because it depends on this agent's policy.
    internal readonly void Save(SnapshotWriter to)
    {
        to.Add((int)_state).Add(Attempt.Number).Add(WasReady).Add(WasLate).Add(IsSuspect).Add(Tries).Add(Releases)
            .Add(DelayMillis).Add(OpenParents).Add(Holder).Add(Outputs is not null);
        if (Outputs is not null)
        {
            to.AddManifest(Outputs);
        }

        to.Add(ReadyMicros).Add(BeganMicros).Add(_readyOrBegan).Add(State.IsOpen() ? DeadlineMicros : 0);
    }
}
