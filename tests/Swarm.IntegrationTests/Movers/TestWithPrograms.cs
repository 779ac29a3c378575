using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Execution;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A test of a mover that starts programs, with a folder of its own.</summary>
public abstract class TestWithPrograms : IDisposable
{
    private protected readonly TempFolder _files = new();
    private protected readonly ProcessRunner _runner;
    private readonly PidRegistry _records;

    private protected TestWithPrograms()
    {
        _records = new PidRegistry(new AgentFolders(_files.Below("root")));
        _runner = new ProcessRunner(new ExecutionOptions(), _records, TimeProvider.System);
    }

    public void Dispose()
    {
        _runner.Dispose();
        _records.Dispose();
        _files.Dispose();
        GC.SuppressFinalize(this);
    }
}
