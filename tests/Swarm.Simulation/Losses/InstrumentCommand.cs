using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;
using static Swarm.Model.ActivityState;

namespace Swarm.Simulation.Losses;

/// <summary>Campaigns share two instruments of one agent, and that agent's cores.</summary>
public sealed class InstrumentCommand
{
    private const int Scope = 3;

    private static readonly Dictionary<string, Action<InstrumentCommand>> s_cases = new()
    {
        ["queue"] = one => one.Queue(),
        ["turns"] = one => one.Turns(),
        ["clean-up"] = one => one.CleanUp(),
        ["dead-holder"] = one => one.DeadHolder(),
        ["deadlock"] = one => one.Deadlock(),
        ["remade"] = one => one.Remade(),
        ["crashes"] = one => one.Crashes(),
        ["placed-loop"] = one => one.LoopBesideSweep(Placement.Parse($"agent-{Scope}"), pauseSeconds: 30),
        ["loop"] = one => one.LoopBesideSweep(Placement.Anywhere, pauseSeconds: 0),
        ["worker-loop"] = one => one.LoopOnWorker(),
    };

    private readonly Simulator _simulator;

    private InstrumentCommand()
    {
        Capabilities offer = new(["noop", "shell"], [], [], new Resources(2000), 1000);
        Capabilities scope = offer with { Tags = [new InstrumentUse("tem").Tag, new InstrumentUse("stage").Tag] };
        _simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("instruments", [offer, offer, offer, scope], []),
            IsUserSteady = true,
            HasSnapshots = true,
            Plan = FaultPlan.None,
        });
        World.Begin();
        _simulator.Rest(Scenario.StartMicros);
    }

    /// <summary>The names of the cases.</summary>
    public static IEnumerable<string> Cases => s_cases.Keys;

    private SimWorld World => _simulator.World;

    private CoreQueries Queries => World.Agents[0].Process!.Core.Queries;

    /// <summary>Runs one case.</summary>
    /// <exception cref="SimulationException">A checker failed, or the case has another result.</exception>
    public static void Run(string name) => s_cases[name](new InstrumentCommand());

    internal static int RunAll(Action<string> write) =>
        NamedCases.RunAll(Cases, Run, "one campaign has an instrument at a time, and a loop keeps its core", write);

    private static ActivitySpec Step(string name, double seconds = 0.1) => new()
    {
        Name = name,
        Plugin = "noop",
        ExpectedTime = TimeSpan.FromSeconds(seconds),
        TimeLimit = TimeSpan.FromHours(2),
    };

    private static ActivitySpec Use(string name, double seconds = 0.1) =>
        Step(name, seconds) with { Instrument = new("tem") };

    private static ActivitySpec Hold(string instrument = "tem") =>
        Step($"hold-{instrument}") with { Instrument = new(instrument, HoldChange.Take), RunsEachTime = true };

    private static ActivitySpec Release() =>
        Step("release") with { Instrument = new("tem", HoldChange.Release), RunsEachTime = true };

    private SimProgram Open(string id, ActivitySpec first) => new(_simulator, id, first);

    private void Queue()
    {
        (SimProgram a, SimProgram b, SimProgram c) = (Open("a", Hold()), Open("b", Hold()), Open("c", Use("look")));
        a.Add(
            Use("one"),
            Use("two"),
            Step("placed", seconds: 20) with { Placement = Placement.Parse($"agent-{Scope}") },
            Step("elsewhere", seconds: 300),
            Release());
        a.Expect(("two", Completed), ("placed", Running), ("release", Created));
        b.Expect(("hold-tem", Created));

        _simulator.Rest(40_000_000);
        a.Expect(("release", Completed), ("elsewhere", Running));
        b.Expect(("hold-tem", Completed));
        c.Expect(("look", Created));

        b.Complete();
        c.Expect(("look", Completed));
    }

    private void Turns()
    {
        SimProgram many = Open("many", Step("first"));
        many.Add([.. Enumerable.Range(0, 50).Select(i => Use($"n{i}", seconds: 2))]);
        SimProgram one = Open("one", Use("look"));
        _simulator.Rest(6_000_000);
        one.Expect(("look", Completed));
    }

    private void CleanUp()
    {
        (SimProgram a, SimProgram b, SimProgram c) = (Open("a", Hold()), Open("b", Hold()), Open("c", Hold()));
        Array.ForEach([a, b], one => one.Append(empty => empty with { HasCleanUp = true }));
        b.Cancel();
        b.Expect(("hold-tem", Canceled));

        a.Cancel();
        a.Add(Use("close", seconds: 20) with { IsCleanUp = true }, Release());
        c.Expect(("hold-tem", Created));

        _simulator.Rest(40_000_000);
        a.Expect(("close", Completed));
        c.Expect(("hold-tem", Completed));
    }

    private void DeadHolder()
    {
        SimProgram dead = Open("dead", Hold());
        dead.Add(Use("expose", seconds: 3600));
        _simulator.Rest(900_000_000);
        dead.Require(dead.Campaign.State == Running, "a holder is stopped although nobody waits");

        SimProgram next = Open("next", Hold());
        _simulator.Rest(500_000_000);
        dead.Add();
        _simulator.Rest(500_000_000);
        next.Expect(("hold-tem", Created));

        _simulator.Rest(200_000_000);
        next.Expect(("hold-tem", Completed));
        dead.Add(Step("late"));
        dead.Require(dead.Campaign is { State: Canceled, Graph.Activities.Count: 2 }, "a dead holder is not fenced");
    }

    private void Remade()
    {
        SimProgram first = new(_simulator, "first", Hold());
        first.Add(Release());
        first.ReportLost("hold-tem");

        new SimProgram(_simulator, "second", Use("frame")).Expect(("frame", Completed));
    }

    private void Deadlock()
    {
        (SimProgram a, SimProgram b) = (Open("a", Hold()), Open("b", Hold("stage")));
        a.Add(Hold("stage"));
        a.Require(!IsReported(), "an ordinary wait is reported as a problem");
        b.Add(Hold());
        a.Require(IsReported(), "holds that wait for each other are not reported");
        b.Cancel();
        a.Expect(("hold-stage", Completed));

        bool IsReported() => Queries.Stalls.All(new(World.Clock.Now), [])
            .Any(one => one.Stall.Facts.Wait?.Kind == WaitKind.Instrument);
    }

    // The monitor checks each entry, and that each snapshot restores the queue.
    private void Crashes()
    {
        SimProgram[] all = [.. Enumerable.Range(0, 6).Select(i => Open($"c{i}", i % 2 == 0 ? Hold() : Use("look")))];
        foreach ((int i, SimProgram one) in all.Index())
        {
            one.Add([.. Enumerable.Range(0, 60).Select(n => Use($"n{n}", seconds: 0.5))]);
            one.Complete();
            World.TakeDown(World.Agents[i % 2 == 0 ? Scope : 1]);
            _simulator.Rest(15_000_000);
            World.BringBack(World.Agents[i % 2 == 0 ? Scope : 1]);
            _simulator.Rest(10_000_000);
        }

        _simulator.Rest(400_000_000);
        Array.ForEach(all, one => one.Require(Queries.HeaderOf(one.Id)!.State == Completed, $"{one.Id} has not ended"));
    }

    private void LoopOnWorker()
    {
        WorkerShape shape = new("cpu", new Resources(8000));
        SimProcess agent = World.Agents[Scope].Process!;
        agent.Post(new AgentInput.WorkersConfigured(new WorkerOffer([shape], new Resources(0), IsExclusive: true)));
        agent.Post(new AgentInput.WorkerJoined("node-1", shape, 0));
        _simulator.Rest(3_000_000);
        Placement group = Placement.ParseForActivity("group:cpu");
        LoopBesideSweep(
            group, pauseSeconds: 0, step => step with { Plugin = "shell", Arguments = ["true"], Placement = group });
    }

    private void LoopBesideSweep(Placement place, int pauseSeconds, Func<ActivitySpec, ActivitySpec>? change = null)
    {
        change ??= step => step;
        SimProgram loop = Open("loop", change(Step("first")) with { Placement = place });
        ActivitySpec[] steps = [.. Enumerable.Range(0, 40).Select(i => change(Step($"n{i}", seconds: 600)))];
        CampaignGraph sweep = CampaignGraph.Create(CampaignId.Parse("sweep"), "sweep", steps, []);
        World.EventLog.Append(World.Agents[0], new LogEntry.CampaignSubmitted(sweep, Digest.Of([2])), _ => { });
        for (int round = 0; round < 5; round++)
        {
            _simulator.Rest((2 + pauseSeconds) * 1_000_000L);
            loop.Add(change(Step($"round{round}")) with { Placement = place });
            loop.Expect(($"round{round}", Completed));
        }

        loop.Complete();
        int running = Enumerable.Range(0, steps.Length).Count(i => Queries.Find(sweep.Id)!.Activity(i).State.IsOpen());
        loop.Require(running == 8, $"the sweep has {running} of 8 cores after the loop");
    }
}
