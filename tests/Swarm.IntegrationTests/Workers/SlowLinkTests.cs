using Swarm.Agent.Workers.Pool;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>A worker whose files queue up on their way.</summary>
[Trait("Tier", "Full")]
public sealed class SlowLinkTests
{
    [RequiresTool("nats-server")]
    public async Task Its_session_does_not_wait_behind_them()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port) { Congestion = new TaskCompletionSource().Task };
        (CancellationTokenSource stop, _) =
            lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address, Copies = true });
        await lender.SubmitAsync(Sh("make", "head -c 20M /dev/zero > big", "big"));
        await LendingAgent.UntilAsync(() => path.Bytes > (1 << 20));
        WorkerSession session = lender.Agent.Get<WorkerPool>().Sessions.Single();

        // It says in its heartbeats that it is leaving.
        await stop.CancelAsync();

        await LendingAgent.UntilAsync(() => session.ExitReason == "it was stopped");
        await path.CutAsync();
    }

    [RequiresTool("nats-server")]
    public async Task They_share_its_connection_if_the_path_allows_no_second()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port) { IsForOne = true };
        lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address, Copies = true });

        Assert.Equal("1\n", await lender.ResultAsync(await lender.SubmitAsync(Sh("a", "echo 1 > x", "x")), "a/x"));
    }
}
