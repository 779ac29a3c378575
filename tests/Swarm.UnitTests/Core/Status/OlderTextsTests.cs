using System.Reflection;
using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Protocol;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Core.Status;

/// <summary>The entries of a log before protocol 24 have only texts.</summary>
public sealed class OlderTextsTests
{
    private const int Mixed = ProtocolVersion.TypedStatus - 1;

    private static readonly ObservedRun s_typed = new(StatusLog.Of(ProtocolVersion.Latest), text => text);

    [Fact]
    public void The_entries_of_an_older_agent_give_the_same_state_as_those_of_this_build()
    {
        IReadOnlyList<AgentInput.LogEntryRead> log = StatusLog.Of(Mixed);

        ObservedRun ours = new(log.Select(entry => OverTheWire(entry, isOlder: false)), text => text);
        ObservedRun theirs = new(log.Select(entry => OverTheWire(entry, isOlder: true)), text => text);

        Assert.Equal(ours.Changes, theirs.Changes);
        Assert.Equal(ours.Decisions, theirs.Decisions);
    }

    [Fact]
    public void A_mixed_swarm_names_its_workers_claims_and_waits()
    {
        ObservedRun mixed = new(StatusLog.Of(Mixed).Select(entry => OverTheWire(entry, isOlder: true)), text => text);

        Assert.Equal(s_typed.Findings, mixed.Findings);
        Assert.Equal(
            s_typed.Stalls.Select(one => (one.Reason, one.Remedy, one.Facts.Wait, one.Facts.Worker)),
            mixed.Stalls.Select(one => (one.Reason, one.Remedy, one.Facts.Wait, one.Facts.Worker)));
        Assert.Contains(mixed.Changes, one => one is { State: ActivityState.Running, Facts.Node: "node7" });
        Assert.Equal(
            [null, StatusLog.Claim, null, null, StatusLog.Claim],
            Enumerable.Range(0, 5).Select(i => mixed.Queries.Find(CampaignId.Parse("c3"))!.Activity(i).Facts.Claim));
    }

    [Theory]
    [InlineData("exit code 127", 127, false)]
    [InlineData("exit code 1270; it was asked to fail", 127, false)]
    [InlineData("exit code 12; stderr ends:\nexit code 127", 12, false)]
    [InlineData("1 of 3 elements failed: 0 (exit code 127: not found)", 127, true)]
    [InlineData("the Dask workers ended before the work did: exit code 127", 127, true)]
    public void Only_a_message_that_starts_with_an_exit_code_is_of_the_whole_attempt(string text, int code, bool isPart)
    {
        StatusFacts facts = OlderTexts.OfMessage(ErrorCode.ExitCode, text);

        Assert.Equal((code, isPart), (facts.ExitCode, facts.IsOfPart));
    }

    [Fact]
    public void Facts_survive_the_wire_and_a_snapshot()
    {
        StatusFacts all = SampleFacts.All with { IsRetried = true };

        Assert.Equal(all, FactsCodec.Decode(FactsCodec.Encode(all)));
        Assert.Equal(all, FactsSnapshot.Load(FactsSnapshot.Save(all)));
        Assert.All(
            typeof(StatusFacts).GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                .Where(one => one.CanWrite && one.Name != nameof(StatusFacts.IsRead)),
            one => Assert.NotEqual(one.GetValue(StatusFacts.None), one.GetValue(all)));
    }

    private static AgentInput.LogEntryRead OverTheWire(AgentInput.LogEntryRead entry, bool isOlder)
    {
        if (entry.Event is not (LogEntry.Running or LogEntry.Finished or LogEntry.WorkersOffered))
        {
            return entry;
        }

        V1.RecordedStep wire = InputCodec.Write(entry);
        if (isOlder)
        {
            DropFacts(wire);
        }

        return (AgentInput.LogEntryRead)InputCodec.Read(wire);
    }

    private static void DropFacts(IMessage message)
    {
        foreach (Google.Protobuf.Reflection.FieldDescriptor field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            object value = field.Accessor.GetValue(message);
            if (field.Name is "facts" or "is_suspended")
            {
                field.Accessor.Clear(message);
            }
            else
            {
                IEnumerable<IMessage> inner = value is System.Collections.IList list ? list.OfType<IMessage>()
                    : value is IMessage one ? [one] : [];
                inner.ToList().ForEach(DropFacts);
            }
        }
    }
}
