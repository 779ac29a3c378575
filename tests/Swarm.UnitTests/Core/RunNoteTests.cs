using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class RunNoteTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void The_progress_note_is_kept_until_the_run_ends()
    {
        CampaignGraph graph = _swarm.Submit(new ActivitySpec { Name = "long", Plugin = "noop" });
        RunOrder run = Assert.Single(_swarm.Runs);
        _swarm.Advance(run, ActivityState.StagingIn, "waits for room: Priority");
        _swarm.Pass(5_000_000);
        Assert.Equal("waits for room: Priority", Note());
        Assert.Equal(["at solo: waits for room: Priority"], _swarm.Core.Queries.Explain(graph.Id, 0, _swarm.Now));

        _swarm.Advance(run, ActivityState.Running, "50 %: half");
        _swarm.Pass(5_000_000);
        Assert.Equal(
            ["it runs on solo as attempt 1: 50 %: half"], _swarm.Core.Queries.Explain(graph.Id, 0, _swarm.Now));

        _swarm.End(run, OutputManifest.Empty);
        Assert.Equal("", Note());

        string Note() => _swarm.Core.Queries.Find(graph.Id)!.Activity(0).Note;
    }

    [Fact]
    public void Frequent_progress_reports_are_throttled()
    {
        _swarm.Submit(new ActivitySpec { Name = "long", Plugin = "noop" });
        int before = _swarm.Log.Count;
        for (int i = 0; i < 100; i++)
        {
            _swarm.Advance(_swarm.Runs[0], ActivityState.Running, $"{i} of 100");
            _swarm.Pass(100_000);
        }

        Assert.InRange(_swarm.Log.Count - before, 4, 7);
    }

    [Fact]
    public void A_parked_run_frees_its_core_outlasts_its_time_limit_and_is_seldom_reported()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec { Name = "upload", Plugin = "noop", TimeLimit = TimeSpan.FromSeconds(9) });
        RunOrder run = Assert.Single(swarm.Runs);
        swarm.Advance(run, ActivityState.Running, "the server is down");
        swarm.Post(new AgentInput.RunParked(run.Activity, run.Attempt));
        swarm.Pass(3_600_000_000);

        Assert.Equal(0, swarm.Core.Queries.Used.MilliCores);
        Assert.True(swarm.Core.Queries.IsHeldBy(swarm.Core.Self, run.Activity, run.Attempt));
        Assert.InRange(swarm.Log.Count(entry => entry.Event is LogEntry.Running { Runs.Count: 1 }), 3, 4);
    }
}
