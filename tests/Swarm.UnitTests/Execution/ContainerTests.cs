using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.UnitTests.Execution;

public sealed class ContainerTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("swarm-container-").FullName;
    private readonly ProcessRunner _runner;

    public ContainerTests() =>
        _runner = new ProcessRunner(
            new ExecutionOptions(), new PidRegistry(new AgentFolders(_root)), TimeProvider.System);

    public void Dispose()
    {
        _runner.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Variables_are_passed_in_an_owner_only_file_and_not_as_arguments()
    {
        Podman container = Make(new Dictionary<string, string>());

        ProcessSpec? wrapped = null;
        await container.RunAsync(
            new ProcessSpec
            {
                FileName = "true",
                WorkingDirectory = _root,
                Environment = new Dictionary<string, string> { ["TOKEN"] = "s3cret=1", ["PATH"] = "/bin" },
            },
            made =>
            {
                wrapped = made;
                return ValueTask.FromResult(new ProcessResult(ProcessEnd.Exited, 0, "", ""));
            });

        Assert.DoesNotContain(wrapped!.Arguments, word => word.Contains("s3cret", StringComparison.Ordinal));
        string file = wrapped.Arguments[wrapped.Arguments.ToList().IndexOf("--env-file") + 1];
        Assert.Equal("TOKEN=s3cret=1\n", File.ReadAllText(file));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public async Task A_multiline_variable_is_refused_by_name()
    {
        Podman container = Make(new Dictionary<string, string> { ["KEY"] = "one\ntwo" });

        Assert.Contains("'KEY'", await container.PrepareAsync(default), StringComparison.Ordinal);
    }

    private Podman Make(Dictionary<string, string> environment)
    {
        ActivitySpec spec = new() { Name = "use", Plugin = "shell", Environment = environment };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "c", [spec], []);
        RunOrder order =
            new(new ActivityId(graph.Id, 0), Attempt.First, graph, new Dictionary<int, ProducedOutput>());
        Workspace workspace = new(new AgentFolders(_root), order);
        workspace.Create();
        return new Podman(
            _runner, ["podman"], new InputLayout(workspace, []), new StagedInput(DataRef.Parse("image.tar"), []));
    }
}
