using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class HostTrialsTests
{
    [RequiresTool("bwrap")]
    public async Task A_program_and_a_sandbox_start()
    {
        HostTrials trials = new(new ExecutionOptions(), TimeProvider.System);

        Assert.Null(await trials.ProgramAsync(CancellationToken.None));
        Assert.Null(await trials.SandboxAsync(CancellationToken.None));
    }

    [RequiresTool("podman", "runc", "apptainer")]
    [Trait("Tier", "Full")]
    public async Task A_container_starts_with_the_configured_options()
    {
        using TempFolder folder = new();
        foreach (ExecutionOptions options in new[] { PrivatePodman.OptionsIn(folder), LocalApptainer.Options })
        {
            Assert.Equal("", await TryAsync(options) ?? "");
            Assert.NotNull(await TryAsync(options with { ContainerRun = ["--no-such-flag"] }));
        }

        static Task<string?> TryAsync(ExecutionOptions options) =>
            new HostTrials(options, TimeProvider.System).ContainerAsync(options.Containers[0], CancellationToken.None);
    }
}
