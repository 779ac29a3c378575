using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Identity;
using Swarm.Protocol.V1;
using Swarm.UnitTests.Security;
using Xunit;
using static Swarm.UnitTests.Replication.RecoverySignatureTests;

namespace Swarm.UnitTests.Replication;

public sealed class RecoveryGossipTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_survivors_new_address_is_saved_although_another_replica_brought_the_news(bool callsFirst)
    {
        using AuthorityFixture swarm = new();
        AgentIdentity own = await swarm.EnrolAsync("own");
        AgentIdentity other = await swarm.EnrolAsync("other");
        AgentIdentity survivor = await swarm.EnrolAsync("survivor");
        AgentOptions options = new() { Name = "own", State = swarm.StateOf("own") };
        ReplicaSet old = new() { AsOfMicros = 1, Replicas = { ReplicaOf(own), ReplicaOf(other), ReplicaOf(survivor) } };
        ReplicaSet recovered = RecoverySignatures.Sign(old.RecoveredBy(ReplicaOf(survivor), 5), survivor);
        ReplicaDirectory directory = new(options);
        directory.Adopt(old);
        SeedFile seeds = new(options.State);
        seeds.Write(["127.0.0.1:7411"]);
        RecoveryGossip gossip =
            new(options, null!, directory, TimeProvider.System, NullLogger<RecoveryGossip>.Instance);

        directory.AdoptFromMember(other.Agent, callsFirst ? old : recovered);
        gossip.OnLinked(survivor.Agent, "127.0.0.1:7500");
        directory.AdoptFromMember(other.Agent, recovered);
        gossip.SaveForRestart();

        Assert.Equal(["127.0.0.1:7500", "127.0.0.1:7411"], seeds.Read());
        Assert.Equal("survivor", new ReplicaDirectory(options).Current.Survivor.Agent);
    }
}
