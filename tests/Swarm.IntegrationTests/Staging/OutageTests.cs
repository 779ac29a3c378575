using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.IntegrationTests.Execution;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

public sealed class OutageTests
{
    [Fact]
    public async Task A_server_that_has_answered_is_known_after_a_restart()
    {
        using TempFolder folder = new();
        string name = KnownServers.NameOf(new DataRef.Uri("sftp", "ann@archive:22/in/x"));
        KnownServers Start() => new(new AgentFolders(folder.Path), TimeProvider.System);
        async Task<Outage?> FailAsync(ErrorCode code) => (await Assert.ThrowsAsync<SwarmException>(
            () => Start().ContactAsync(name, () => throw new SwarmException(code, "no")))).Outage;

        Assert.Equal(
            new Outage(OutageKind.Server, "sftp://archive:22", false), await FailAsync(ErrorCode.PeerUnreachable));
        await Start().CallAsync(name, () => Task.CompletedTask);

        Assert.True((await FailAsync(ErrorCode.PeerUnreachable))!.IsConfirmed);
        Assert.Null(await FailAsync(ErrorCode.InputMissing));
    }

    [Fact]
    public async Task A_result_that_gets_through_wakes_four_others()
    {
        WaitingResults line = new(TimeProvider.System);
        using CancellationTokenSource end = new(TimeSpan.FromSeconds(30));
        TimeSpan day = TimeSpan.FromDays(1);
        Task[] waits = [.. Enumerable.Range(0, 5).Select(_ => line.WaitAsync("archive", day, day, end.Token))];

        line.OnPassed("archive");
        await Task.WhenAll(waits[..4]);
        await end.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waits[4]);
    }
}
