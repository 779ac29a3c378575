using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

public sealed class SizeQueryTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData("alpha://reference/a", 3)]
    [InlineData("alpha://reference", 8)]
    public async Task A_holder_reports_the_total_size_without_hashing(string path, long expected)
    {
        TestSite holder = _net.Add("alpha");
        holder.Write("reference/a", "abc");
        holder.Write("reference/deep/b", "defgh");
        AgentMailbox mailbox = new();
        await using DataFabric fabric = new(
            new FabricOptions { Root = holder.Root },
            new LocalAgentInfo(holder.Agent, "127.0.0.1:1", new Capabilities([], [], [], Resources.OneCore, 1000)),
            holder.Store,
            _net.Pool,
            _net,
            NoSites.Instance,
            mailbox,
            new NoCore(),
            MoverCatalog.None,
            TimeProvider.System,
            NullLogger<DataFabric>.Instance);
        DataRequest query = new(1, null, (DataRef.At)DataRef.Parse(path), 0) { IsSizeOnly = true };

        fabric.StartLookup(new MemberKey(AgentId.Parse("beta"), default), query);

        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        DataOffer offer =
            Assert.IsType<AgentInput.DataLookupCompleted>(await mailbox.Reader.ReadAsync(limit.Token)).Offer!;
        Assert.Equal((expected, default(Digest)), (offer.SizeBytes, offer.Digest));
    }
}
