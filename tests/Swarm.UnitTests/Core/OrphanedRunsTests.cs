using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A restarted agent publishes the results that its previous process left unpublished.</summary>
public sealed class OrphanedRunsTests
{
    private static readonly ActivityOutcome s_succeeded =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);

    private static readonly ActivityOutcome s_failed =
        new ActivityOutcome.Failed(ErrorCode.ExitCode, "1", RunFigures.None);

    [Fact]
    public void Accepted_results_are_published_after_catching_up()
    {
        SoloLog log = SoloLog.Of(2, s_succeeded);

        CoreDriver later = new(seed: 2);
        Assert.Empty(later.Read(log.Entries));
        Assert.Equal(
            [new Effect.Publish(log.Activity(0), Attempt.First), new Effect.Publish(log.Activity(1), Attempt.First)],
            later.CatchUp());
    }

    [Fact]
    public void A_late_result_is_published_at_once()
    {
        SoloLog log = SoloLog.Of(1, s_succeeded);
        int last = log.Entries.FindLastIndex(entry => entry.Event is LogEntry.Finished);

        CoreDriver later = new(seed: 2);
        later.Read(log.Entries[..last]);
        Assert.Empty(later.CatchUp());
        Assert.Equal(
            [new Effect.Publish(log.Activity(0), Attempt.First)], later.Read(log.Entries[last..]));
    }

    [Fact]
    public void Results_of_failed_attempts_are_discarded()
    {
        SoloLog log = SoloLog.Of(1, s_failed, s_succeeded);

        CoreDriver later = new(seed: 2);
        later.Read(log.Entries);
        Assert.Equal(
            [
                new Effect.Publish(log.Activity(0), Attempt.First.Next),
                new Effect.Discard(log.Activity(0), Attempt.First),
            ],
            later.CatchUp());
    }

    [Fact]
    public void Results_of_another_agent_are_not_published()
    {
        SoloLog log = SoloLog.Of(2, s_succeeded);

        CoreDriver other = new(seed: 2, "other");
        Assert.Empty(other.Read(log.Entries));
        Assert.Empty(other.CatchUp());
    }
}
