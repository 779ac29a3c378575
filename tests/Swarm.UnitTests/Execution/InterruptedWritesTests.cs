using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Storage.Workspaces;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>The files that the stopping of a program leaves half-written, whatever its exit code.</summary>
public sealed class InterruptedWritesTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("swarm-writes-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(143, "state")]
    [InlineData(0, "state")]
    [InlineData(85)]
    public void A_file_that_was_open_at_the_signal_is_unfinished_unless_the_program_asks_to_go_on(
        int exitCode, params string[] unfinished)
    {
        Directory.CreateDirectory(Path.Combine(_root, Workspace.View));
        InterruptedWrites writes = new(_root);
        using (File.Create(Path.Combine(_root, "state")))
        {
            writes.Terminate(_ => { }, () => { });
        }

        writes.Record(exitCode);

        Assert.Equal(unfinished, UnfinishedWrites.FindIn(_root));
    }
}
