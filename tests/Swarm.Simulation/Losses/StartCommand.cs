using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Takes an activity that starts at most once through each event that starts another one again.</summary>
public sealed class StartCommand
{
    private const int Prepare = 0;
    private const int Measure = 1;
    private const int Rest = 2;
    private const int Use = 3;

    private static readonly ActivityOutcome s_drained = new ActivityOutcome.Released(ErrorCode.Draining, "drained");

    private static readonly Dictionary<string, Action<StartCommand>> s_cases = new()
    {
        ["retries"] = one => one.Retries(),
        ["failures"] = one => one.Failures(),
        ["resumes"] = one => one.Resumes(),
        ["rivals"] = one => one.Rivals(),
        ["overtaken"] = one => one.Overtaken(),
        ["repeated"] = one => one.Repeated(),
        ["resumed-program"] = one => one.ResumedProgram(),
        ["lease"] = one => one.Lease(),
        ["lost-output"] = one => one.LostOutput(),
        ["absent-holder"] = one => one.AbsentHolder(),
        ["remade-input"] = one => one.RemadeInput(),
        ["pause"] = one => one.Pause(),
    };

    private readonly Simulator _simulator;

    private StartCommand()
    {
        Capabilities offer = new(["noop"], [], [], new Resources(1000), 1000);
        _simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("starts", [offer, offer, offer, offer], []),
            IsUserSteady = true,
            Plan = FaultPlan.None,
        });
        World.Begin();
        _simulator.Rest(Scenario.StartMicros);
    }

    /// <summary>The names of the cases.</summary>
    public static IEnumerable<string> Cases => s_cases.Keys;

    private SimWorld World => _simulator.World;

    private SimAgent Witness => World.Agents.First(agent => agent.IsUp);

    /// <summary>Runs one case.</summary>
    /// <exception cref="SimulationException">A checker failed, or the case has another result.</exception>
    public static void Run(string name) => s_cases[name](new StartCommand());

    internal static int RunAll(Action<string> write) => NamedCases.RunAll(
        Cases, Run, "only a request that names it starts such an activity again", write);

    private static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        Inputs = [.. reads.Select(producer => new ActivityInput(new DataRef.Output(producer, "x"), producer))],
        Outputs = [new DataRef.Relative("x")],
        ExpectedTime = TimeSpan.FromMilliseconds(100),
        TimeLimit = TimeSpan.FromMinutes(5),
    };

    private void Retries()
    {
        World.Runs.Starts!.Interruptions.Enqueue(s_drained);
        Submit("a");
        Expect("a", ActivityState.Failed, starts: 1);
        Require(Find("a").RootCauseMessage.StartsWith("drained", StringComparison.Ordinal), "the cause is not shown");
        long changes = Find("a").LastChange;
        Append(new LogEntry.CampaignRetried(CampaignId.Parse("a"), []));
        Require(Find("a").LastChange == changes, "a retry that names nothing has reopened something");
        Append(new LogEntry.CampaignRetried(CampaignId.Parse("a"), [Measure]));
        Expect("a", ActivityState.Completed, starts: 2);
    }

    private void Failures()
    {
        ActivityOutcome[] outcomes =
        [
            new ActivityOutcome.Failed(ErrorCode.PluginRefused, "refused", RunFigures.None),
            new ActivityOutcome.Failed(ErrorCode.DiskFull, "full", RunFigures.None),
        ];
        Array.ForEach(outcomes, World.Runs.Starts!.Interruptions.Enqueue);
        Submit("a");
        Require(Find("a").RootCauseMessage == "refused", "its own failure is not shown as it is");
        Submit("b");
        Require(Find("b").RootCauseMessage.StartsWith("full", StringComparison.Ordinal), "it waits for disk space");
        Expect("b", ActivityState.Failed, starts: 2);
    }

    private void Resumes()
    {
        Submit("a");
        Submit("b", "a");
        Expect("b", ActivityState.Completed, starts: 1);
        Append(new LogEntry.CampaignDeleted(CampaignId.Parse("a")));
        Submit("c", "b", measure => measure with { Arguments = ["edited"] });
        Expect("c", ActivityState.Failed, starts: 1);
        Require(Find("c").Activity(Measure).Agent is null, "it was assigned, although it may not start");
        Append(new LogEntry.CampaignDeleted(CampaignId.Parse("b")));
        Submit("d", "c");
        Expect("d", ActivityState.Failed, starts: 1);
        Submit("e", "d", measure => measure with { IsForced = true });
        Expect("e", ActivityState.Completed, starts: 2);
    }

    private void Rivals()
    {
        Submit("a", edit: measure => measure with { Placement = new("nobody") });
        Append(new LogEntry.CampaignCanceled(CampaignId.Parse("a"), ""));
        Submit("b", "a");
        Expect("b", ActivityState.Completed, starts: 1);
        Submit("c", "a");
        Expect("c", ActivityState.Failed, starts: 1);
        Append(new LogEntry.CampaignRetried(CampaignId.Parse("a"), []));
        Expect("a", ActivityState.Failed, starts: 1);
    }

    // The earlier campaign has assigned it, but its agent asks for the start only after the resume.
    private void Overtaken()
    {
        Submit("a", seconds: 0);
        while (Find("a").Activity(Measure).State == ActivityState.Created)
        {
            _simulator.Rest(100);
        }

        Submit("b", "a");
        Expect("a", ActivityState.Failed, starts: 1);
        Expect("b", ActivityState.Completed, starts: 1);
    }

    // The same command runs a second time, at once and after the first campaign has ended.
    private void Repeated()
    {
        Submit("a", pauseSeconds: 20, seconds: 0);
        Submit("b", name: "a");
        Require(Witness.Process!.Core.Queries.HeaderOf(CampaignId.Parse("b")) is null, "a second run is accepted");
        Submit("c", "a", name: "a", seconds: 20);
        Expect("c", ActivityState.Completed, starts: 1);
        Submit("d", name: "a");
        Expect("d", ActivityState.Completed, starts: 2);
    }

    // The program of the first campaign has gone during the measurement.
    private void ResumedProgram()
    {
        TimeSpan lengthy = TimeSpan.FromSeconds(20);
        Submit("a", edit: measure => measure with { ExpectedTime = lengthy }, pauseSeconds: 600, isOpen: true);
        Submit("b", "a", measure => measure with { IsForced = true }, name: "a", seconds: 30);
        Require(Witness.Process!.Core.Queries.HeaderOf(CampaignId.Parse("b")) is null, "it is resumed in mid-step");
        Submit("c", "a", measure => measure with { ExpectedTime = lengthy }, name: "a");
        Expect("c", ActivityState.Completed, starts: 1);
        Require(Find("a").State == ActivityState.Canceled, "the resumed campaign stays open");

        // An ordinary step of the resumed campaign finishes.
        Submit("d", edit: measure => measure with { ExpectedTime = lengthy, StartsOnce = false }, isOpen: true);
        Submit("e", "d", measure => measure with { StartsOnce = false }, name: "d", seconds: 30);
        Require(Find("d").Activity(Measure).State == ActivityState.Completed, "its running step was canceled");
    }

    private void Lease()
    {
        Submit("a", edit: measure => measure with { ExpectedTime = TimeSpan.FromMinutes(1) });
        CrashHolder(Measure);
        Expect("a", ActivityState.Running, starts: 1);
    }

    private void LostOutput()
    {
        Submit("a", pauseSeconds: 10);
        Attempt made = Find("a").Activity(Measure).Attempt;
        Append(new LogEntry.CampaignRetried(CampaignId.Parse("a"), []) { Lost = [new(Measure, made, true)] }, 1);
        Expect("a", ActivityState.Completed, starts: 1);
        Lose(Measure);
        Expect("a", ActivityState.Failed, starts: 1);
    }

    private void AbsentHolder()
    {
        Submit("a", pauseSeconds: 20);
        CrashHolder(Measure);
        Expect("a", ActivityState.Completed, starts: 1);
        Require(!Find("a").Activity(Use).State.IsFinal(), "its reader does not wait");
    }

    private void RemadeInput()
    {
        World.Runs.VariesOutputs = true;
        Submit("a", pauseSeconds: 10);
        Lose(Prepare);
        Require(Find("a") is { State: ActivityState.Completed } a && a.Activity(Prepare).Attempt != Attempt.First,
            "the campaign has not completed with a new input");
        Expect("a", ActivityState.Completed, starts: 1);
    }

    // Nothing else is appended meanwhile.
    private void Pause()
    {
        Submit("a", pauseSeconds: 10);
        Require(Find("a").Activity(Rest).State == ActivityState.Created, "it does not pause");
        _simulator.Rest(10_000_000);
        Require(Find("a").State == ActivityState.Completed, "the pause does not end");
        Submit("b", "a", pauseSeconds: 10);
        Require(Find("b").State == ActivityState.Completed, "a pause that has passed is repeated");
        Submit("c", "b", pauseSeconds: 20);
        Require(Find("c").Activity(Rest).State == ActivityState.Created, "another pause counts as passed");
    }

    private void CrashHolder(int index)
    {
        World.Agents.Single(agent => agent.Id == Find("a").Activity(index).Agent).Process!.Kill();
        _simulator.Rest(60_000_000);
    }

    private void Lose(int index)
    {
        World.Agents.ToList().ForEach(agent => agent.Holds.Remove(new ActivityId(CampaignId.Parse("a"), index)));
        _simulator.Rest(30_000_000);
    }

    private void Submit(
        string id, string? resumes = null, Func<ActivitySpec, ActivitySpec>? edit = null, int pauseSeconds = 0,
        int seconds = 5, string? name = null, bool isOpen = false)
    {
        ActivitySpec measure = Step("measure", "prepare") with { StartsOnce = true };
        ActivitySpec[] steps =
        [
            Step("prepare"),
            edit?.Invoke(measure) ?? measure,
            Step("rest") with { Pause = new(pauseSeconds * 1_000_000L, 0) },
            Step("use", "prepare", "measure") with { After = ["rest"] },
        ];
        CampaignSettings settings =
            new() { ResumeFrom = resumes is null ? null : CampaignId.Parse(resumes), IsOpen = isOpen };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), name ?? id, steps, [], settings);
        Append(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])), seconds);
    }

    private void Append(LogEntry entry, int seconds = 5)
    {
        World.EventLog.Append(Witness, entry, _ => { });
        _simulator.Rest(Math.Max(50_000, seconds * 1_000_000L));
    }

    private CampaignQueries Find(string id) => Witness.Process!.Core.Queries.Find(CampaignId.Parse(id))
        ?? throw World.Monitor.Violation($"campaign {id} was not accepted");

    private void Expect(string id, ActivityState state, int starts)
    {
        (ActivityState actual, int started) = (Find(id).Activity(Measure).State, World.Runs.Starts!.Started.Count);
        Require((actual, started) == (state, starts), $"in {id} it is {actual} after {started} starts");
    }

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw World.Monitor.Violation(otherwise);
        }
    }
}
