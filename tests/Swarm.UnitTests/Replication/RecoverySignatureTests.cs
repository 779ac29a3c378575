using Google.Protobuf;
using Swarm.Agent.Configuration;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.V1;
using Swarm.UnitTests.Security;
using Xunit;

namespace Swarm.UnitTests.Replication;

/// <summary>Which reports of a recovery an agent accepts.</summary>
public sealed class RecoverySignatureTests
{
    [Fact]
    public async Task A_member_can_pass_on_a_recovery_but_cannot_make_or_alter_one()
    {
        using AuthorityFixture swarm = new();
        AgentIdentity survivor = await swarm.EnrolAsync("survivor");
        AgentIdentity retired = await swarm.EnrolAsync("retired");
        AgentIdentity member = await swarm.EnrolAsync("member");
        ReplicaSet known = new() { AsOfMicros = 1, Replicas = { ReplicaOf(survivor), ReplicaOf(retired) } };
        ReplicaDirectory directory = new(new AgentOptions { Name = "reader", State = swarm.StateOf("reader") });
        directory.Adopt(known);
        ReplicaSet genuine = RecoverySignatures.Sign(RecoveredBy(survivor, 5), survivor);
        ReplicaSet[] invalid =
        [
            RecoveredBy(survivor, 5),
            RecoverySignatures.Sign(RecoveredBy(member, 5), member),
            RecoverySignatures.Sign(RecoveredBy(survivor, 5), member),
            new(genuine) { Recovery = RecoveredBy(survivor, 6).ToByteString() },
            new(genuine) { Recovery = ByteString.CopyFrom(255) },
            new(genuine) { RecoveryProof = new() },
        ];

        Assert.All(invalid, reported =>
        {
            directory.AdoptFromSeed(member.Agent, reported);
            Assert.Same(known, directory.Current);
        });

        directory.AdoptFromMember(member.Agent, new(genuine) { AsOfMicros = 9, Replicas = { ReplicaOf(member) } });
        directory.AdoptFromSeed(member.Agent, new(genuine) { AsOfMicros = 9, Survivor = ReplicaOf(member) });
        directory.AdoptFromSeed(retired.Agent, RecoverySignatures.Sign(RecoveredBy(retired, 9), retired));
        Assert.Equal(genuine, directory.Current);

        ReplicaSet RecoveredBy(AgentIdentity agent, long micros) => known.RecoveredBy(ReplicaOf(agent), micros);
    }

    internal static Replica ReplicaOf(AgentIdentity agent) => new()
    {
        Agent = agent.Agent.Text,
        Endpoint = "127.0.0.1:7411",
        ClientPort = 1,
        RoutePort = 2,
        KeyPin = LocalCertificate.PinOf(agent),
    };
}
