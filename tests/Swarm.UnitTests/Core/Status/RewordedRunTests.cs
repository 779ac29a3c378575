using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Simulation;
using Swarm.Simulation.Losses;
using Swarm.Simulation.World;
using Xunit;

namespace Swarm.UnitTests.Core.Status;

/// <summary>No decision, finding or statistic depends on the words of a message.</summary>
public sealed class RewordedRunTests
{
    [Fact]
    public void Every_kind_of_status_can_be_reworded()
    {
        ObservedRun run = AssertSame(StatusLog.Of(ProtocolVersion.Latest));

        Assert.Empty(((string[])
            [
                "command-not-found", "missing-module", "crashed", "changed-input", "unhandled-exception",
                "completed-with-warning", "transfer-failed", "worker-lost", "waiting-for-worker", "waiting",
            ]).Except(run.Findings.Select(finding => finding.Split(' ')[0])));
    }

    [Theory]
    [InlineData(1, 3, false)]
    [InlineData(2, 0, true)]
    public void So_can_a_simulated_run(ulong seed, int workers, bool hasLeases)
    {
        SimOptions options = new() { Scale = new(4, 5, 20, 30, 2), Workers = workers, HasLeases = hasLeases };
        Simulator simulator = new(seed, options with { HasRealId = true });
        if (hasLeases)
        {
            WaitCommand.AddOutage(simulator, 300_000, 15_000_000);
        }

        simulator.Run();
        SharedVerifier verifier = new(simulator.World.Signer);

        ObservedRun run = AssertSame([.. simulator.World.EventLog.Entries.Select(entry => verifier.Read(entry).Good)]);

        Assert.Contains(run.Changes, one => hasLeases ? one.Facts.Wait is not null : one.Facts.Worker is not null);
    }

    [Fact]
    public void Other_users_see_until_when_work_waits_but_not_why()
    {
        ObservedRun run = new(StatusLog.Of(ProtocolVersion.Latest), text => text);

        StatusNote reason = run.Queries.Reasons(CampaignId.Parse("c3"), 1, default, isForOwner: false)[0];

        Assert.Matches("^it runs on a as attempt 1: waiting until [0-9: -]+ UTC$", reason.Text);
        Assert.Equal((WaitKind.Server, ""), (reason.Facts.Wait!.Kind, reason.Facts.Wait.Subject));
    }

    // Older agents read the texts, so this also shows that the comparison finds such a dependence.
    [Fact]
    public void Before_protocol_24_the_words_decide()
    {
        IReadOnlyList<AgentInput.LogEntryRead> log = StatusLog.Of(ProtocolVersion.TypedStatus - 1);

        Assert.NotEqual(StatesOf(new ObservedRun(log, text => text)), StatesOf(new ObservedRun(log, Reword)));

        static string[] StatesOf(ObservedRun run) => [.. run.Changes.Select(one => $"{one.Activity} {one.State}")];
    }

    // Each word becomes another, also if it is reworded twice.
    private static string Reword(string text) =>
        string.Concat(text.Select(one => char.IsAsciiLetter(one) ? (char)('a' + ((one + 1) % 26)) : one));

    private static ObservedRun AssertSame(IReadOnlyList<AgentInput.LogEntryRead> log)
    {
        (ObservedRun original, ObservedRun reworded) = (new(log, text => text), new(log, Reword));

        Assert.NotEqual(original.Changes.Select(one => one.Message), reworded.Changes.Select(one => one.Message));
        Assert.Equal(original.Decisions, reworded.Decisions);
        Assert.Equal(original.Findings, reworded.Findings);
        Assert.Equal(original.Statistics, reworded.Statistics);
        return original;
    }
}
