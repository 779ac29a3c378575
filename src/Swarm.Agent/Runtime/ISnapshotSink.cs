using Swarm.Core.Messages;

namespace Swarm.Agent.Runtime;

/// <summary>Takes the snapshots of the core, and the campaigns that leave its memory with them.</summary>
internal interface ISnapshotSink
{
    /// <summary>Starts to store a snapshot. Only the event loop calls this.</summary>
    void Save(Effect.SaveSnapshot snapshot);
}
