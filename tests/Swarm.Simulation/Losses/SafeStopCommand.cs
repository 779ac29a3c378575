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
    private SimProgram _program = null!;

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
        _program.Add(Step("late"), Step("close") with { IsCleanUp = true });
        _program.Expect(("work", Canceled), ("measure", Running), ("late", Canceled));
        _program.Expect(("close", Completed), ("hook", Created));

        _program.Complete();
        _simulator.Rest(120_000_000);
        _program.Expect(("measure", Completed), ("hook", Completed));
        _program.Require(_program.Campaign.State == Canceled, $"it ends {_program.Campaign.State}");
    }

    private void SecondCancel()
    {
        Stop();
        _program.Cancel();
        _program.Require(_program.Campaign.State == Canceled, "a second cancellation does not end it");
        _program.Expect(("measure", Canceled), ("hook", Canceled));
    }

    private void Overdue()
    {
        Stop();
        _program.Add(Step("close", seconds: 3600) with { IsCleanUp = true });
        for (int minutes = 0; _program.Campaign.State == Running; minutes++)
        {
            _program.Require(minutes < 15, "its clean-up has no limit");
            _program.Expect(("close", Running));
            _program.Add();
            _simulator.Rest(50_000_000);
        }

        _program.Expect(("measure", Completed), ("close", Canceled), ("hook", Completed));
    }

    private void Absent()
    {
        Stop();
        _simulator.Rest(900_000_000);
        _program.Add(Step("close") with { IsCleanUp = true });
        _program.Expect(("close", Completed));
    }

    private void Effects()
    {
        Measure("a", null, "left");
        Measure("b", "a", "left");
        _program.Require(_program.IsReused("look"), "a set-up has invalidated a result");
        _program.Require(!_program.IsReused("open"), "a set-up is reused");
        Measure("c", "b", "right");
        _program.Require(!_program.IsReused("look"), "a result counts although an awaited effect is another");

        void Measure(string id, string? resumes, string side)
        {
            Open(id, new() { ResumeFrom = resumes is null ? null : CampaignId.Parse(resumes) });
            _program.Add(Step("open") with { RunsEachTime = true });
            _program.Add(After("open", Step("move") with { Arguments = [side] }));
            _program.Add(After("move", Step("look")));
            _program.Complete();
        }
    }

    private void Past()
    {
        Open("a", new());
        _program.Add(
            Step("measure") with { StartsOnce = true }, Step("other"), Step("close"), Step("unwanted", seconds: 60));
        _program.Append(
            empty => empty with { State = ProgramState.Failed, Canceled = ["unwanted"], CleanUps = ["close"] });

        Open("b", new() { ResumeFrom = _program.Id, Continues = _program.Id });
        _program.Add(
            Step("measure", code: "new") with { StartsOnce = true },
            Step("other") with { Arguments = ["edited"] },
            Step("close"),
            Step("unwanted", seconds: 60));

        _program.Require(_program.IsReused("measure"), "a finished step does not stand");
        _program.Require(!_program.IsReused("other"), "a step stands although it has other arguments");
        _program.Require(!_program.IsReused("close"), "a clean-up is reused");
        _program.Expect(("unwanted", Canceled));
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
        _program.Append(empty => empty with { Activities = steps, HasCleanUp = true });
        _program.Cancel();
    }

    private void Open(string id, CampaignSettings settings) => _program = new(_simulator, id, Step("first"), settings);
}
