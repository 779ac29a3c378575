using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>A slow external host does not block unrelated transfers.</summary>
public sealed class ExternalTransferTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly SlowMover _mover = new();

    public ExternalTransferTests() => _net.ExtraMovers.Add(_mover);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task Uploads_to_a_slow_host_do_not_block_inputs()
    {
        TestSite site = _net.Add("alpha", fabric: new FabricOptions { Root = "unused", TransferSlots = 1 });
        Task<ActivityOutcome> sent = site.Start(Orders.Single(Orders.Sh("make", "echo 1 > x", "sftp://slow/x")));
        await _mover.Begun.Task;

        await ReadElsewhereAsync(site);
        Assert.False(sent.IsCompleted);
        _mover.Go.SetResult();
        Assert.IsType<ActivityOutcome.Succeeded>(await sent);
    }

    [Fact]
    public async Task Inputs_waiting_for_a_busy_link_do_not_block_other_links()
    {
        TestSite site = _net.Add(
            "alpha", fabric: new FabricOptions { Root = "unused", TransferSlots = 2, LinkTransfers = 1 });
        Task<ActivityOutcome>[] waiting =
        [
            .. Enumerable.Range(0, 3).Select(i => site.Start(
                Orders.Single(Orders.Sh("use", "true").Reads($"sftp://slow/{i}")))),
        ];
        await _mover.Begun.Task;
        await Testbed.Until.HoldsAsync(
            () => site.Seen.Count(seen => seen is AgentInput.RunAdvanced) >= waiting.Length,
            TimeSpan.FromMinutes(2),
            "all attempts have reported");

        await ReadElsewhereAsync(site);
        Assert.All(waiting, one => Assert.False(one.IsCompleted));
        _mover.Go.SetResult();
        Assert.All(await Task.WhenAll(waiting), end => Assert.IsType<ActivityOutcome.Succeeded>(end));
    }

    private static async Task ReadElsewhereAsync(TestSite site) => Assert.IsType<ActivityOutcome.Succeeded>(
        await site.Start(Orders.Single(Orders.Sh("read", "test $(cat x) = 1").Reads("sftp://other/x"))));

    /// <summary>Transfers at once, except for one host that blocks until it is released.</summary>
    private sealed class SlowMover : IDataMover
    {
        internal TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Go { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Name => "slow";

        public string Description => "takes its time";

        public IReadOnlyList<string> Schemes => ["sftp"];

        public bool CanSend => true;

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public TimeSpan CostOf(int files) => TimeSpan.Zero;

        public ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
            DataRef.Uri remote, CancellationToken cancellationToken) =>
            ValueTask.FromResult<IReadOnlyList<RemoteFile>>([new RemoteFile("", 1)]);

        public async ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
        {
            await SendAsync(move, cancellationToken);
            await File.WriteAllTextAsync(move.LocalPath, "1", cancellationToken);
        }

        public async ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken)
        {
            if (move.Remote.Rest.StartsWith("slow/", StringComparison.Ordinal))
            {
                Begun.TrySetResult();
                await Go.Task.WaitAsync(cancellationToken);
            }
        }
    }
}
