using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Tests;
using Swarm.UnitTests.Wire;
using Xunit;
using PeerEnvelope = Swarm.Protocol.V1.PeerEnvelope;
using PoolEntry = Swarm.Protocol.V1.PoolEntry;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>
/// One member sends corrupt, stale and misplaced messages during honest work. They must be dropped, counted and
/// attributed to it, no agent may crash, and the work must finish. <c>SWARM_FUZZ=SEEDS</c> runs more seeds.
/// </summary>
public sealed class FuzzTests
{
    private const int MutationsPerMessage = 4;
    private const int MutationsPerEntry = 20;

    // Replies to mutated messages are mutated too, so without a cap the fuzzing might never end.
    private const int MaxMutatedMessages = 10_000;
    private const int MaxMutatedEntries = 2_000;
    private const int Activities = 40;

    [Theory]
    [InlineData(AgreementMode.AllToAll)]
    [InlineData(AgreementMode.Collector)]
    [InlineData(AgreementMode.SingleVote)]
    [Trait("Tier", "Full")]
    public void Fuzzed_peer_messages_do_not_stop_the_other_members(AgreementMode mode) =>
        WithEachSeed(random => FuzzMessages(mode, random, _ => { }));

    [Fact]
    public void Members_converge_despite_fuzzed_log_entries() => WithEachSeed(FuzzEntries);

    private static void WithEachSeed(Action<Random> run) =>
        Assert.All(Enumerable.Range(0, MessageMutator.Seeds), seed =>
        {
            if (Record.Exception(() => run(new Random(seed))) is { } failure)
            {
                Assert.Fail($"seed {seed}: {failure}");
            }
        });

    /// <summary>Runs a campaign while one member sends mutated messages.</summary>
    /// <param name="mode">The agreement mode.</param>
    /// <param name="random">Chooses the messages and mutations.</param>
    /// <param name="onMutated">Receives every mutated message.</param>
    internal static void FuzzMessages(AgreementMode mode, Random random, Action<byte[]> onMutated)
    {
        using Loopback swarm = new(4, new SwarmRules(mode, 4));
        swarm.Form();
        MemberKey byzantine = swarm.Agents[random.Next(4)].Core.Self;
        List<byte[]> captured = [];
        long unreadable = 0;
        int mutated = 0;
        swarm.Network = packet =>
        {
            captured.Add(PeerCodec.Encode(packet.Message).ToByteArray());
            for (int i = 0; i < MutationsPerMessage && mutated < MaxMutatedMessages; i++, mutated++)
            {
                byte[] bytes =
                    MessageMutator.Mutate(captured[random.Next(captured.Count)], PeerEnvelope.Parser, random);
                onMutated(bytes);
                AgentId to = swarm.Agents[random.Next(4)].Id;
                unreadable += to == byzantine.Agent || TrySend(swarm, byzantine, to, bytes) ? 0 : 1;
            }

            return [packet];
        };
        swarm.RunCampaign("fuzz", Activities);

        Assert.True(unreadable > 0);
        Assert.True(swarm.Agents.Sum(agent => agent.Filter.Forged) > 0);
        Assert.All(
            swarm.Agents.SelectMany(agent => agent.Rejections), line => Assert.StartsWith($"{byzantine}:", line));
        Assert.All(
            swarm.Seen.OfType<AgentEvent.PeerMisbehaved>(), seen => Assert.Equal(byzantine, seen.Peer));
        Assert.Empty(swarm.Seen.OfType<AgentEvent.MemberBanned>());
        CampaignQueries campaign = swarm.Agents[0].Core.Queries.Find(CampaignId.Parse("fuzz"))!;
        Assert.Equal(ActivityState.Completed, campaign.State);
    }

    // The member appends mutations of generated entries and of those from honest members.
    private static void FuzzEntries(Random random)
    {
        using Loopback swarm = new(4, new SwarmRules(AgreementMode.AllToAll, 4));
        swarm.Form();
        AgentId byzantine = swarm.Agents[random.Next(4)].Id;
        IEnumerable<LogEntry> drawn = LogEntryGenerators.All.Sample(20, new Rnd((ulong)random.Next()), 10);
        List<byte[]> known = [.. drawn.Concat(swarm.Log.Select(entry => entry.Event)).Select(LogEntryCodec.Encode)];
        int tried = 0;
        int written = 0;
        swarm.Stores = (_, honest) =>
        {
            known.Add(LogEntryCodec.Encode(honest));
            for (int i = 0; i < MutationsPerEntry && tried < MaxMutatedEntries; i++, tried++)
            {
                byte[] good = random.Next(2) == 0 ? known[^1] : known[random.Next(known.Count)];
                if (TryRead(MessageMutator.Mutate(good, PoolEntry.Parser, random)) is { } entry)
                {
                    swarm.Append(byzantine, entry);
                    written++;
                }
            }

            return true;
        };
        swarm.RunCampaign("fuzz", Activities);

        Assert.InRange(written, 1, tried - 1);
        Assert.Single(swarm.Agents.Select(agent => agent.Core.Queries.Find(CampaignId.Parse("fuzz"))!)
            .DistinctBy(campaign => (campaign.State, campaign.LastChange)));
    }

    private static LogEntry? TryRead(byte[] bytes)
    {
        try
        {
            return (LogEntryCodec.Decode(bytes) as DecodedEntry.Complete)?.Entry;
        }
        catch (Exception refused) when (refused is FormatException or SwarmException)
        {
            return null;
        }
    }

    private static bool TrySend(Loopback swarm, MemberKey byzantine, AgentId to, byte[] bytes)
    {
        try
        {
            PeerMessage message = PeerCodec.Decode(WireParser.Parse(PeerEnvelope.Parser, bytes));
            swarm.Of(to).Filter.Receive(new AgentInput.Peer(byzantine, message));
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
