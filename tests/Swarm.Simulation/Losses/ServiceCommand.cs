using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;
using static Swarm.Model.ActivityState;

namespace Swarm.Simulation.Losses;

/// <summary>Services get their calls in order, and lose their hosts.</summary>
public sealed class ServiceCommand
{
    private static readonly Dictionary<string, Action<ServiceCommand>> s_cases = new()
    {
        ["order"] = one => one.Order(),
        ["instrument"] = one => one.AtInstrument(),
        ["busy"] = one => one.Busy(),
        ["ahead"] = one => one.Ahead(),
        ["undone"] = one => one.Undone(),
        ["freed"] = one => one.Freed(),
        ["drained"] = one => one.Drained(),
        ["lost"] = one => one.Lost(),
        ["moved"] = one => one.Moved(),
    };

    private readonly Simulator _simulator;

    private ServiceCommand()
    {
        Capabilities offer = new(["noop", "function"], [new InstrumentUse("tem").Tag], [], new Resources(1000), 1000);
        _simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("services", [offer with { Plugins = ["noop"] }, offer, offer, offer], []),
            IsUserSteady = true,
            HasSnapshots = true,
            HasRealId = true,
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
    public static void Run(string name) => s_cases[name](new ServiceCommand());

    /// <summary>A run whose snapshots have a hold, a queue for its instrument, and calls that wait.</summary>
    public static Simulator WithWaitingCalls()
    {
        ServiceCommand run = new();
        ActivitySpec hold = Step("hold", 0.1) with { Instrument = new("tem", HoldChange.Take), RunsEachTime = true };
        SimProgram program = run.Open();
        program.Add(hold);
        _ = new SimProgram(run._simulator, "next", hold);
        program.Add([.. Enumerable.Range(0, 40).Select(i => Call($"n{i}", seconds: 1))]);
        run._simulator.Rest(30_000_000);
        return run._simulator;
    }

    internal static int RunAll(Action<string> write) =>
        NamedCases.RunAll(Cases, Run, "a service gets its calls in order, and is never silently reset", write);

    private static ActivitySpec Step(string name, double seconds) => new()
    {
        Name = name,
        Plugin = "noop",
        ExpectedTime = TimeSpan.FromSeconds(seconds),
        TimeLimit = TimeSpan.FromDays(2),
    };

    private static ActivitySpec Call(string name, double seconds = 0.1, ServiceRecovery recovery = default) =>
        Step(name, seconds) with
        {
            Plugin = "function",
            Resources = new(0),
            Service = new("brain", ServiceRole.Change, recovery),
        };

    private SimProgram Open(ServiceRecovery recovery = default) => new(_simulator, "a", Call("brain", 100_000) with
    {
        Service = new("brain", ServiceRole.Host, recovery),
        Lease = TimeSpan.Zero,
    });

    private void Order()
    {
        SimProgram program = Open();
        program.Add(Step("slow", seconds: 20), Call("first") with { After = ["slow"] }, Call("second"));
        program.Expect(("brain", Running), ("second", Created));

        _simulator.Rest(40_000_000);
        program.Expect(("second", Completed), ("brain", Running));

        program.Add(Call("last", seconds: 20), Step("end", 0.1) with { Service = new("brain", ServiceRole.End, 0) });
        program.Expect(("brain", Running));

        _simulator.Rest(40_000_000);
        program.Expect(("last", Completed), ("brain", Completed));
    }

    private void AtInstrument()
    {
        SimProgram program = Open();
        program.Add([.. Enumerable.Range(0, 10).Select(i => Call($"n{i}", 0.01) with { Instrument = new("tem") })]);
        program.Expect(("n9", Completed));
    }

    private void Busy()
    {
        SimProgram program = Open();
        program.Add([.. Enumerable.Range(0, 12).Select(i => Step($"sweep{i}", seconds: 600))]);
        program.Add(Call("call"));
        program.Complete();
        program.Expect(("call", Completed), ("brain", Completed));
    }

    private void Ahead()
    {
        SimProgram program = Open();
        program.Add(Call("long", seconds: 20), Call("next"), Call("once") with { StartsOnce = true }, Call("last"));
        program.Expect(("next", Assigned), ("once", Created), ("last", Created));

        _simulator.Rest(40_000_000);
        program.Expect(("last", Completed));
        program.Require(program.AttemptOf("next") == Attempt.First, "a call has run before its turn");
    }

    private void Undone()
    {
        SimProgram program = Open(ServiceRecovery.Replay);
        program.Add(Call("long", seconds: 20, ServiceRecovery.Replay), Call("next", 20, ServiceRecovery.Replay));
        program.Cancel("long");
        program.Require(program.AttemptOf("next") != Attempt.First, "a call may have seen one that was undone");

        _simulator.Rest(40_000_000);
        program.Expect(("long", Canceled), ("next", Completed));
    }

    private void Freed()
    {
        Placement host = Placement.Parse(World.Agents[1].Id.Text);
        SimProgram program = new(_simulator, "a", Call("brain", 100_000) with
        {
            Service = new("brain", ServiceRole.Host, ServiceRecovery.None),
            Resources = Resources.OneCore,
            Placement = host,
        });
        program.Add(Call("call"), Step("end", 0.1) with { Service = new("brain", ServiceRole.End, 0) });
        program.Add(Step("after", 0.1) with { Placement = host });
        program.Expect(("brain", Completed), ("after", Completed));
    }

    private void Drained()
    {
        SimProgram program = Open(ServiceRecovery.Restart);
        ActivitySpec once = Call("first", seconds: 20, ServiceRecovery.Restart) with { StartsOnce = true };
        program.Add(once, once with { Name = "second" });
        SimAgent host = World.Agents.First(agent => agent.Id == program.Campaign.Activity(0).Agent);
        host.Process!.Post(new AgentInput.Operator(OperatorCommand.Drain));
        _simulator.Rest(5_000_000);
        program.Require(program.AttemptOf("brain") == Attempt.First, "a service is moved in the middle of a call");

        _simulator.Rest(60_000_000);
        program.Expect(("first", Completed), ("second", Completed));
        program.Require(program.Campaign.Activity(2).Agent != host.Id, "a draining agent has begun a call");
    }

    private void Lost()
    {
        SimProgram program = Open();
        LoseHost(program);
        program.Add(Call("call"));
        program.Expect(("brain", Failed), ("call", Failed));
    }

    // The monitor checks each entry, and that each snapshot restores the calls that wait.
    private void Moved()
    {
        SimProgram program = Open(ServiceRecovery.Restart);
        program.Add([.. Enumerable.Range(0, 200).Select(i => Call($"n{i}", seconds: 3, ServiceRecovery.Restart))]);
        program.Complete();
        for (int loss = 0; loss < 12; loss++)
        {
            LoseHost(program);
        }

        _simulator.Rest(900_000_000);
        program.Require(program.Campaign.State == Completed, $"the campaign is {program.Campaign.State}");
    }

    private void LoseHost(SimProgram program)
    {
        SimAgent host = World.Agents.First(agent => agent.Id == program.Campaign.Activity(0).Agent);
        World.TakeDown(host);
        _simulator.Rest(15_000_000);
        World.BringBack(host);
        _simulator.Rest(10_000_000);
    }
}
