using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Workers.Transport;
using Raw = Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Node;

/// <summary>
/// A worker's process runners, one for each version of its agent's settings: a restarted agent may have new ones, while
/// programs still run with the old.
/// </summary>
internal sealed class NodeRunners(AgentFolders folders, int gpus, TimeProvider time) : IDisposable
{
    private readonly Dictionary<Raw.Execution, ProcessRunner> _runners = [];
    private readonly PidRegistry _records = new(folders);
    private readonly GpuPool _gpus = GpuPool.OfHost(gpus);
    private readonly WarningRelay _warnings = new();

    /// <summary>The memory that all programs may use together; 0 for no limit.</summary>
    internal long MemoryBytes { get; init; }

    internal ProcessRunner For(Raw.Execution settings)
    {
        ProcessRunner runner = GetOrAdd(settings);
        runner.Limits.Watch.TotalBytes = runner.Options.MemoryLimits == MemoryLimits.Off ? 0 : MemoryBytes;
        return runner;
    }

    private ProcessRunner GetOrAdd(Raw.Execution settings) => _runners.GetValueOrDefault(settings)
        ?? (_runners[settings] = new ProcessRunner(LinkCodec.Read(settings), _records, time)
        {
            Gpus = _gpus,
            Warnings = _warnings,
            Skew = new SignalSkew(isPreemptible: true, time),
        });

    public void Dispose()
    {
        Array.ForEach([.. _runners.Values], runner => runner.Dispose());
        _records.Dispose();
        _warnings.Dispose();
    }
}
