using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Takes a program in the swarm to each limit of what its host may do, and of how often it may die.</summary>
public sealed class ProgramCommand
{
    private const int Program = 0;
    private const int MaxActivities = 20;
    private const string Allowed = "tag:allowed";
    private const string Shared = "https://example.org/shared";

    private static readonly CampaignId s_id = CampaignId.Parse("open");

    private static readonly Dictionary<string, Action<ProgramCommand>> s_cases = new()
    {
        ["bounds"] = one => one.Bounds(),
        ["kills"] = one => one.Kills(),
        ["retries"] = one => one.Retries(),
        ["files"] = one => one.Files(),
        ["time"] = one => one.Time(),
    };

    private readonly Simulator _simulator;
    private readonly Dictionary<string, (SimAgent Agent, RunOrder Order)> _started = [];
    private CampaignId _campaign = s_id;

    private ProgramCommand()
    {
        Capabilities offer = new(["noop", "shell", Expansion.Plugin], ["allowed"], [], new Resources(1000), 1000);
        _simulator = new(1, new SimOptions
        {
            Scale = new SimScale(4, 4, 1, 1, 0),
            Scenario = new Scenario("programs", [offer, offer, offer, offer], []),
            IsUserSteady = true,
            Plan = FaultPlan.None,
        });
        World.Runs.Witness = (agent, order, _) => _started[order.Spec.Name] = (agent, order);
        World.Begin();
        _simulator.Rest(Scenario.StartMicros);
    }

    /// <summary>The names of the cases.</summary>
    public static IEnumerable<string> Cases => s_cases.Keys;

    private SimWorld World => _simulator.World;

    private CoreQueries Queries => World.Agents[0].Process!.Core.Queries;

    private CampaignQueries Campaign => Queries.Find(_campaign)!;

    private (SimAgent Agent, RunOrder Order) Host => _started["program"];

    /// <summary>Runs one case.</summary>
    /// <exception cref="SimulationException">A checker failed, or the case has another result.</exception>
    public static void Run(string name) => s_cases[name](new ProgramCommand());

    internal static int RunAll(Action<string> write) => NamedCases.RunAll(
        Cases, Run, "a program's host does only what the owner has signed", write);

    private static ActivitySpec Step(string name, params DataRef[] reads) => new()
    {
        Name = name,
        Plugin = "shell",
        Inputs = [.. reads.Select(data => new ActivityInput(data, "in"))],
        Outputs = [new DataRef.Relative("x")],
        ExpectedTime = TimeSpan.FromMilliseconds(100),
        TimeLimit = TimeSpan.FromHours(2),
    };

    private static Dictionary<string, string> Secret(string name) =>
        new() { [EnvironmentOptions.Secrets] = $"KEY={name}" };

    private static CampaignGraph Template()
    {
        ExpansionBounds bounds =
            new() { Placements = [Allowed], Data = ["agent-0://shared", Shared], MaxActivities = MaxActivities };
        ActivitySpec program =
            Step("program") with { Steers = new(bounds, ["token"]), ExpectedTime = TimeSpan.FromHours(1) };
        return CampaignGraph.Create(s_id, "open", [program], [], new() { IsOpen = true });
    }

    private void Bounds()
    {
        Submit();
        DataRef other = DataRef.Parse("agent-0://private/x");
        DataRef.Uri mirror = (DataRef.Uri)DataRef.Parse("https://example.org/private/x");
        ActivitySpec step = Step("step", DataRef.Parse("agent-0://shared/x")) with { Options = Secret("token") };
        Dictionary<string, ActivitySpec> excesses = new()
        {
            ["plugin"] = step with { Plugin = "noop" },
            ["placement"] = step with { Placement = Placement.Parse("agent-1") },
            ["input"] = Step("step", other),
            ["mirror"] = step with { Inputs = [new(DataRef.Parse($"{Shared}/x"), "in") { Mirrors = [mirror] }] },
            ["output"] = step with { Outputs = [other], Placement = Placement.Parse(Allowed) },
            ["folder"] = step with { WorkingDirectory = other },
            ["secret"] = step with { Options = Secret("other") },
        };
        foreach ((string what, ActivitySpec excess) in excesses)
        {
            Require(!Adds([excess]), $"its host adds a step with another {what}");
        }

        Require(Adds([step]), "a step within the bounds is refused");
        Require($"{Campaign.Graph.Activities[1].Placement}" == Allowed, "a step without a placement may run anywhere");
        Require(Adds([.. Enumerable.Range(2, MaxActivities - 2).Select(i => Step($"step{i}"))]), "too few are allowed");
        Require(!Adds([Step("last")]), "its host adds too many steps");
    }

    private void Kills()
    {
        Submit();
        int limit = ReplayLimits.Default.MaxReleases;
        for (int round = 0; round <= limit; round++)
        {
            Require(Adds([Step($"step{round}")]), "its new host cannot add a step");
            Require(SurvivesKill(), $"a program that makes progress fails at kill {round + 1}");
        }

        // Neither a heartbeat nor a refused append is progress. The steps go on without the program.
        int kills = 1;
        while (kills <= limit && Adds([]) && !Adds([Step("step0")]) && SurvivesKill())
        {
            kills++;
        }

        Require(
            (kills, Campaign.Header.Program.State) == (limit, ProgramState.Absent),
            $"a program without progress is {Campaign.Header.Program.State} after {kills + 1} kills");
    }

    private void Retries()
    {
        const int Lost = 1, Once = 2, Interrupted = 3;
        Submit();
        Adds([Step("lost"), Step("once") with { StartsOnce = true }]);
        World.Runs.Starts!.Interruptions.Enqueue(new ActivityOutcome.Released(ErrorCode.Draining, "drained"));
        Adds([Step("interrupted") with { StartsOnce = true }]);
        (SimAgent earlier, RunOrder replaced) = Host;
        SurvivesKill();
        LogEntry.CampaignRetried retried = new(s_id, [Once, Interrupted])
        {
            Attempt = Host.Order.Attempt,
            Lost = [new(Lost, Attempt.First, true), new(Once, Attempt.First, true)],
        };

        Append(earlier, retried with { Attempt = replaced.Attempt });
        Append(Host.Agent, retried with { Attempt = replaced.Attempt });
        Append(World.Agents.First(agent => agent != Host.Agent), retried);
        Require(Campaign.Activity(Lost).Attempt == Attempt.First, "a retry of another host or attempt counts");
        Append(Host.Agent, retried);
        Require(Campaign.Activity(Lost).Attempt != Attempt.First, "its host cannot have a lost result made again");
        Require(World.Runs.Starts.Started.Count == 2, "its host starts a step again that starts at most once");
    }

    private void Files()
    {
        DataRef.At folder = (DataRef.At)DataRef.Parse("agent-0://in");
        Fire(
            terms => terms with { Folder = folder, Pattern = "*", BatchSize = 2 },
            firing => firing with { Files = [new("one", 1, 0), new("two", 2, 0)] });

        Require(!Adds([Step("other", folder with { Path = "in/three" })]), "a step reads a file of another firing");
        Require(!Adds([Step("single", TriggerInputs.One)]), "a step reads the only file of two");
        ActivitySpec all = Step("all", TriggerInputs.All);
        Require(
            !Adds([all with { Inputs = [all.Inputs[0] with { Executable = true }] }]), "a step runs a trigger's file");
        Require(!Adds([all], (int)Appender.MaxBytes), "the files of the firing do not count towards its size");
        Require(Adds([all]), "a step cannot read the files of the firing");
        Require(
            Campaign.Graph.Activities[1].Inputs.Select(input => $"{input.Ref} {input.Name}")
                .SequenceEqual(["agent-0://in/one in/one", "agent-0://in/two in/two"]),
            "a step does not get the files of the firing");
    }

    private void Time()
    {
        long due = 0;
        Fire(
            terms => terms with { Cron = "* * * * * *" },
            firing => firing with { DueMicros = due = (Queries.BrokerMicros / 1_000_000 * 1_000_000) + 1_000_000 });
        Adds([Step("step"), Step("repeatable") with { IsRepeatable = true }]);

        string time = $"{DateTimeOffset.FromUnixTimeSeconds(due / 1_000_000):s}Z";
        Require(TimeOf("program") == time && TimeOf("step") == time, "a run does not know its scheduled time");
        Require(TimeOf("repeatable") is null, "a result that other firings reuse may depend on the time");

        string? TimeOf(string step) =>
            _started[step].Order.Spec.Environment.GetValueOrDefault(TriggerInputs.TimeVariable);
    }

    private void Submit() => Append(World.Agents[0], new LogEntry.CampaignSubmitted(Template(), Digest.Of([1])));

    private void Fire(Func<TriggerTerms, TriggerTerms> edit, Func<TriggerFiring, TriggerFiring> fill)
    {
        CampaignOwner owner = CampaignOwner.Local with { Proof = new([], new byte[] { 1 }) };
        TriggerDefinition trigger =
            new(edit(new("trigger", Queries.BrokerMicros + 3_600_000_000, 1, 1, 1_000_000)), Digest.Of([1]), default);
        Append(World.Agents[0], new LogEntry.TriggerAdded(trigger, owner));
        TriggerFiring firing = fill(new(trigger, Queries.Triggers.Find("trigger")!.AddedMicros, 1, 0));
        _campaign = firing.Campaign;
        Append(
            World.Agents[0],
            new LogEntry.CampaignSubmitted(TriggerTemplate.Instantiate(Template(), firing), trigger.Digest)
            {
                Owner = owner,
                Firing = firing,
            });
    }

    // Whether the ledger takes an append of the program's host.
    private bool Adds(ActivitySpec[] steps, int sizeBytes = 1)
    {
        int number = Queries.HeaderOf(_campaign)!.Program.Appends + 1;
        CampaignAppend append = new(_campaign, number, Writer: 1) { Activities = steps };
        Append(Host.Agent, new LogEntry.CampaignAppended(append, default, sizeBytes) { Attempt = Host.Order.Attempt });
        return Queries.HeaderOf(_campaign)!.Program.Appends == number;
    }

    private bool SurvivesKill()
    {
        (SimAgent agent, RunOrder order) = Host;
        World.Runs.End(agent.Process!, order, new ActivityOutcome.Failed(ErrorCode.Signal, "killed", RunFigures.None));
        _simulator.Rest(20_000_000);
        return Host.Order.Attempt != order.Attempt && Campaign.Activity(Program).State.IsOpen();
    }

    private void Append(SimAgent author, LogEntry entry)
    {
        World.EventLog.Append(author, entry, _ => { });
        _simulator.Rest(3_000_000);
    }

    private void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw World.Monitor.Violation(otherwise);
        }
    }
}
