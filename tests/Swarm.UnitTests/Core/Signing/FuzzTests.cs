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

namespace Swarm.UnitTests.Core.Signing;

/// <summary>
/// One member sends corrupt, stale and misplaced messages during honest work. They must be dropped, counted and
/// attributed to it, no agent may crash, and the work must finish. <c>SWARM_FUZZ=SEEDS</c> runs more seeds.
/// </summary>
public sealed class FuzzTests
{
    private const int SpoiledPerLetter = 4;
    private const int SpoiledPerEntry = 20;

    // Replies to mutated messages are mutated too, so without a cap the fuzzing might never end.
    private const int MaxSpoiled = 10_000;
    private const int MaxSpoiledEntries = 2_000;
    private const int Activities = 40;

    [Theory]
    [InlineData(AgreementMode.AllToAll)]
    [InlineData(AgreementMode.Collector)]
    [InlineData(AgreementMode.SingleVote)]
    public void Whatever_a_member_says_the_others_go_on(AgreementMode mode) =>
        WithEachSeed(random => Babble(mode, random, _ => { }));

    [Fact]
    public void Whatever_a_member_writes_into_the_log_all_come_to_the_same_end() => WithEachSeed(Scribble);

    private static void WithEachSeed(Action<Random> run) =>
        Assert.All(Enumerable.Range(0, Spoiling.Seeds), seed =>
        {
            if (Record.Exception(() => run(new Random(seed))) is { } failure)
            {
                Assert.Fail($"seed {seed}: {failure}");
            }
        });

    /// <summary>Runs a campaign while one member sends mutated messages.</summary>
    /// <param name="mode">The agreement mode.</param>
    /// <param name="random">Chooses the messages and mutations.</param>
    /// <param name="said">Receives every mutated message.</param>
    internal static void Babble(AgreementMode mode, Random random, Action<byte[]> said)
    {
        using Loopback swarm = new(4, new SwarmRules(mode, 4));
        swarm.Form();
        MemberKey liar = swarm.Agents[random.Next(4)].Core.Self;
        List<byte[]> heard = [];
        long unreadable = 0;
        int spoiled = 0;
        swarm.Network = letter =>
        {
            heard.Add(PeerCodec.Encode(letter.Message).ToByteArray());
            for (int i = 0; i < SpoiledPerLetter && spoiled < MaxSpoiled; i++, spoiled++)
            {
                byte[] bytes = Spoiling.Spoil(heard[random.Next(heard.Count)], PeerEnvelope.Parser, random);
                said(bytes);
                AgentId to = swarm.Agents[random.Next(4)].Id;
                unreadable += to == liar.Agent || Say(swarm, liar, to, bytes) ? 0 : 1;
            }

            return [letter];
        };
        swarm.RunCampaign("fuzz", Activities);

        Assert.True(unreadable > 0);
        Assert.True(swarm.Agents.Sum(agent => agent.Gate.Forged) > 0);
        Assert.All(swarm.Agents.SelectMany(agent => agent.Complaints), line => Assert.StartsWith($"{liar}:", line));
        Assert.All(
            swarm.Seen.OfType<AgentEvent.PeerMisbehaved>(), seen => Assert.Equal(liar, seen.Peer));
        Assert.Empty(swarm.Seen.OfType<AgentEvent.MemberBanned>());
        CampaignQueries campaign = swarm.Agents[0].Core.Queries.Find(CampaignId.Parse("fuzz"))!;
        Assert.Equal(ActivityState.Completed, campaign.State);
    }

    // The member appends mutations of generated entries and of those from honest members.
    private static void Scribble(Random random)
    {
        using Loopback swarm = new(4, new SwarmRules(AgreementMode.AllToAll, 4));
        swarm.Form();
        AgentId liar = swarm.Agents[random.Next(4)].Id;
        IEnumerable<LogEntry> drawn = Entries.All.Sample(20, new Rnd((ulong)random.Next()), 10);
        List<byte[]> known = [.. drawn.Concat(swarm.Log.Select(entry => entry.Event)).Select(LogEntryCodec.Encode)];
        int tried = 0;
        int written = 0;
        swarm.Stores = (_, honest) =>
        {
            known.Add(LogEntryCodec.Encode(honest));
            for (int i = 0; i < SpoiledPerEntry && tried < MaxSpoiledEntries; i++, tried++)
            {
                byte[] good = random.Next(2) == 0 ? known[^1] : known[random.Next(known.Count)];
                if (TryRead(Spoiling.Spoil(good, PoolEntry.Parser, random)) is { } entry)
                {
                    swarm.Append(liar, entry);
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

    private static bool Say(Loopback swarm, MemberKey liar, AgentId to, byte[] bytes)
    {
        try
        {
            PeerMessage message = PeerCodec.Decode(WireParser.Parse(PeerEnvelope.Parser, bytes));
            swarm.Of(to).Gate.Receive(new AgentInput.Peer(liar, message));
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
