using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Storage.Workspaces;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>The files that the stopping of a program leaves half-written, whatever its exit code.</summary>
public sealed class InterruptedWritesTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("swarm-writes-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_file_that_was_open_at_the_signal_is_unfinished_unless_it_was_written_since()
    {
        Directory.CreateDirectory(Path.Combine(_root, Workspace.View));
        InterruptedWrites writes = new(_root);
        using (File.Create(Path.Combine(_root, "killed")))
        using (File.Create(Path.Combine(_root, "saved")))
        {
            writes.Terminate(_ => { }, () => { });
        }

        File.SetLastWriteTimeUtc(Path.Combine(_root, "saved"), DateTime.UnixEpoch);
        writes.Record();

        Assert.Equal(["killed"], UnfinishedWrites.FindIn(_root));
    }
}
