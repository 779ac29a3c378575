using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// The processes of one attempt on this host. A run throws <see cref="ErrorCode.JobLost"/> if its exit code says
/// nothing about its work. Disposal follows the end of all runs, and kills their daemons.
/// </summary>
internal interface IProgramGroup : IProcessRunner, ISampledPrograms, IAsyncDisposable
{
    GroupSettings Settings { get; }

    GroupStatus Status { get; }
}
