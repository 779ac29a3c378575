using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;
using static Swarm.Model.ActivityState;

namespace Swarm.Simulation.Losses;

/// <summary>Stops an open campaign in each way, and then resumes or continues it.</summary>
public sealed class SafeStopCommand
{
    private static readonly Dictionary<string, Action<SafeStopCommand>> s_cases = new()
    {
        ["clean-up"] = one => one.CleanUp(),
        ["second-cancel"] = one => one.SecondCancel(),
        ["overdue"] = one => one.Overdue(),
        ["absent"] = one => one.Absent(),
        ["effects"] = one => one.Effects(),
        ["past"] = one => one.Past(),
    };

    private readonly Simulator _simulator;
    private CampaignId _id;

    private SafeStopCommand()
    {
        Capabilities offer = new(["noop"], [], [], new Resources(1000), 1000);
        _simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("safe-stops", [offer, offer, offer, offer], []),
            IsUserSteady = true,
            Plan = FaultPlan.None,
        });
        World.Begin();
        _simulator.Rest(Scenario.StartMicros);
    }

    /// <summary>The names of the cases.</summary>
    public static IEnumerable<string> Cases => s_cases.Keys;

    private SimWorld World => _simulator.World;

    private CampaignQueries Campaign => World.Agents[0].Process!.Core.Queries.Find(_id)!;

    /// <summary>Runs one case.</summary>
    /// <exception cref="SimulationException">A checker failed, or the case has another result.</exception>
    public static void Run(string name) => s_cases[name](new SafeStopCommand());

    internal static int RunAll(Action<string> write) =>
        NamedCases.RunAll(Cases, Run, "a program stops safely, and what has happened stands", write);

    private static ActivitySpec Step(string name, double seconds = 0.1, string code = "old") => new()
    {
        Name = name,
        Plugin = "noop",
        Options = new Dictionary<string, string> { ["code"] = code },
        Outputs = [new DataRef.Relative("x")],
        ExpectedTime = TimeSpan.FromSeconds(seconds),
        TimeLimit = TimeSpan.FromHours(2),
    };

    private static ActivitySpec After(string effect, ActivitySpec step) => step with { Awaited = [new(effect, true)] };

    private void CleanUp()
    {
        Stop();
        Add(Step("late"), Step("close") with { IsCleanUp = true });
        Expect(("work", Canceled), ("measure", Running), ("late", Canceled), ("close", Completed), ("hook", Created));

        Append(empty => empty with { State = ProgramState.Completed });
        _simulator.Rest(120_000_000);
        Expect(("measure", Completed), ("hook", Completed));
        Require(Campaign.State == Canceled, $"it ends {Campaign.State}");
    }

    private void SecondCancel()
    {
        Stop();
        Cancel();
        Require(Campaign.State == Canceled, "a second cancellation does not end it");
        Expect(("measure", Canceled), ("hook", Canceled));
    }

    private void Overdue()
    {
        Stop();
        Add(Step("close", seconds: 3600) with { IsCleanUp = true });
        for (int minutes = 0; Campaign.State == Running; minutes++)
        {
            Require(minutes < 15, "its clean-up has no limit");
            Expect(("close", Running));
            Add();
            _simulator.Rest(50_000_000);
        }

        Expect(("measure", Completed), ("close", Canceled), ("hook", Completed));
    }

    private void Absent()
    {
        Stop();
        _simulator.Rest(900_000_000);
        Add(Step("close") with { IsCleanUp = true });
        Expect(("close", Completed));
    }

    private void Effects()
    {
        Measure("a", null, "left");
        Measure("b", "a", "left");
        Require(IsReused("look") && !IsReused("open"), "a set-up is reused, or has invalidated a result");
        Measure("c", "b", "right");
        Require(!IsReused("look"), "a result counts although an awaited effect is another");

        void Measure(string id, string? resumes, string side)
        {
            Open(id, new() { ResumeFrom = resumes is null ? null : CampaignId.Parse(resumes) });
            Add(Step("open") with { RunsEachTime = true });
            Add(After("open", Step("move") with { Arguments = [side] }));
            Add(After("move", Step("look")));
            Append(empty => empty with { State = ProgramState.Completed });
        }
    }

    private void Past()
    {
        Open("a", new());
        Add(Step("measure") with { StartsOnce = true }, Step("other"), Step("close"), Step("unwanted", seconds: 60));
        Append(empty => empty with { State = ProgramState.Failed, Canceled = ["unwanted"], CleanUps = ["close"] });

        Open("b", new() { ResumeFrom = _id, Continues = _id });
        Add(
            Step("measure", code: "new") with { StartsOnce = true },
            Step("other") with { Arguments = ["edited"] },
            Step("close"),
            Step("unwanted", seconds: 60));

        Require(IsReused("measure"), "a finished step does not stand");
        Require(!IsReused("other"), "a step stands although it has other arguments");
        Require(!IsReused("close"), "a clean-up is reused");
        Expect(("unwanted", Canceled));
    }

    private void Stop()
    {
        Open("a", new());
        ActivitySpec[] steps =
        [
            Step("work", seconds: 600),
            Step("measure", seconds: 60) with { StartsOnce = true },
            Step("hook") with { Hook = new(HookEvent.End) },
        ];
        Append(empty => empty with { Activities = steps, HasCleanUp = true });
        Cancel();
    }

    private void Cancel() => Send(new LogEntry.CampaignCanceled(_id, "") { IsSafe = true });

    private void Open(string id, CampaignSettings settings)
    {
        _id = CampaignId.Parse(id);
        CampaignGraph graph = CampaignGraph.Create(_id, "open", [Step("first")], [], settings with { IsOpen = true });
        Send(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
    }

    private void Add(params ActivitySpec[] steps) => Append(empty => empty with { Activities = steps });

    private void Append(Func<CampaignAppend, CampaignAppend> fill) =>
        Send(SimSteering.Entry(fill(new(_id, Campaign.Header.Program.Appends + 1, Writer: 1))));

    private void Send(LogEntry entry)
    {
        World.EventLog.Append(World.Agents[0], entry, _ => { });
        _simulator.Rest(3_000_000);
    }

    private int IndexOf(string step) =>
        Campaign.Graph.TryFind(step, out int index) ? index : throw World.Monitor.Violation($"'{step}' is refused");

    private bool IsReused(string step) => Campaign.OriginOf(IndexOf(step)) is not null;

    private void Expect(params (string Step, ActivityState State)[] expected)
    {
        foreach ((string step, ActivityState state) in expected)
        {
            ActivityState found = Campaign.Activity(IndexOf(step)).State;
            Require(found == state, $"'{step}' is {found}, not {state}");
        }
    }

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw World.Monitor.Violation(otherwise);
        }
    }
}
