using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>Checks that an owner is asked again exactly if what was approved has changed.</summary>
public static class ApprovalCommand
{
    private const long StepMicros = 500_000;
    private const long LongestMicros = 120_000_000;

    /// <summary>How often the owner is asked if the approved draft is lost, or the campaign is resumed.</summary>
    /// <param name="isResumed">Whether a second campaign resumes the first. Otherwise the draft is lost.</param>
    /// <param name="isChanged">Whether that publishes something else, or the draft is made with other bytes.</param>
    /// <param name="protocol">The swarm's protocol version.</param>
    /// <param name="reviews">How many activities in a row derive from the draft what the owner looks at.</param>
    /// <exception cref="SimulationException">A checker failed.</exception>
    public static int CountRequests(bool isResumed, bool isChanged, int protocol, int reviews = 0)
    {
        LogEntry.CampaignSubmitted first = Campaign("first", "a", null, reviews);
        LogEntry.CampaignSubmitted second = Campaign("second", isChanged ? "b" : "a", first.Graph.Id, reviews);
        Simulator simulator =
            Start(isResumed ? [(0, first), (10, second)] : [(0, first)], protocol, isChanged && !isResumed);
        SimWorld world = simulator.World;
        SimAgent agent = world.Agents[0];
        CoreQueries queries = agent.Process!.Core.Queries;
        int requests = 0;
        while (Advance(simulator))
        {
            if (requests == 1 && isChanged && !isResumed && protocol >= ProtocolVersion.OutdatedReaders
                && queries.Find(first.Graph.Id)!.Activity(2).State == ActivityState.Completed)
            {
                throw world.Monitor.Violation("a draft that nobody has approved is published");
            }

            foreach (CampaignId id in queries.Campaigns.Where(id => queries.Find(id)!.AwaitsApproval(1)))
            {
                if (requests++ == 0 && !isResumed)
                {
                    agent.Holds.Clear();
                }

                world.EventLog.Append(agent, new LogEntry.ApprovalDecided(id, "review", true, ""), _ => { });
            }
        }

        return requests;
    }

    /// <summary>How often the owner is asked if a program adds the approval after the draft, and is resumed.</summary>
    /// <param name="isChanged">Whether the second draft has another command.</param>
    /// <param name="isAwaited">Whether the program waits for the draft.</param>
    /// <exception cref="SimulationException">A checker failed.</exception>
    public static int CountRequestsOfProgram(bool isChanged, bool isAwaited)
    {
        ActivitySpec draft = new() { Name = "draft", Plugin = "noop", TimeLimit = TimeSpan.FromMinutes(1) };
        ActivitySpec[] review = [draft with { Name = "review", NeedsApproval = true }];
        LogEntry.CampaignSubmitted first = Open("first", draft, null);
        LogEntry.CampaignSubmitted second =
            Open("second", draft with { Arguments = isChanged ? ["b"] : [] }, first.Graph.Id);
        Simulator simulator = Start([(0, first), (10, second)], ProtocolVersion.Latest, false);
        (SimWorld world, int requests) = (simulator.World, 0);
        CoreQueries queries = world.Agents[0].Process!.Core.Queries;
        while (Advance(simulator))
        {
            foreach (CampaignQueries campaign in queries.Campaigns.Select(id => queries.Find(id)!))
            {
                CampaignId id = campaign.Graph.Id;
                if (campaign.Header.Program.IsOpen && campaign.Activity(0).State == ActivityState.Completed)
                {
                    Append(SimSteering.Entry(
                        new(id, 1, 1) { Activities = isAwaited ? review : [], State = ProgramState.Completed }));
                }
                else if (campaign.Graph.Activities.Count > 1 && campaign.AwaitsApproval(1))
                {
                    requests++;
                    Append(new LogEntry.ApprovalDecided(id, "review", true, ""));
                }
            }
        }

        return requests;

        void Append(LogEntry entry) => world.EventLog.Append(world.Agents[0], entry, _ => { });

        LogEntry.CampaignSubmitted Open(string id, ActivitySpec step, CampaignId? resumes) => new(
            CampaignGraph.Create(
                CampaignId.Parse(id), id, isAwaited ? [step] : [step, .. review], [],
                new() { ResumeFrom = resumes, IsOpen = true }),
            Digest.Of([1]));
    }

    internal static int Run(Action<string> write)
    {
        try
        {
            return RunCases(write);
        }
        catch (SimulationException violation)
        {
            write(violation.Message);
            return 1;
        }
    }

    private static int RunCases(Action<string> write)
    {
        (bool, bool, int)[] cases =
        [
            (false, false, 0), (false, true, 0), (true, false, 0), (true, true, 0), (false, false, 2), (false, true, 2),
        ];
        foreach ((bool isResumed, bool isChanged, int reviews) in cases)
        {
            int requests = CountRequests(isResumed, isChanged, ProtocolVersion.Latest, reviews);
            if (requests != (isChanged ? 2 : 1))
            {
                write($"seed 1: the owner is asked {requests} times (resumed: {isResumed}, changed: {isChanged})");
                return 1;
            }
        }

        (bool, bool)[] programs = [(false, false), (false, true), (true, false), (true, true)];
        foreach ((bool isChanged, bool isAwaited) in programs)
        {
            if (CountRequestsOfProgram(isChanged, isAwaited) is var requests && requests != (isChanged ? 2 : 1))
            {
                write($"seed 1: a program asks {requests} times (awaited: {isAwaited}, changed: {isChanged})");
                return 1;
            }
        }

        write("the owner is asked again exactly after a change");
        return 0;
    }

    private static Simulator Start((double, LogEntry.CampaignSubmitted)[] campaigns, int protocol, bool variesOutputs)
    {
        Capabilities offer = new(["noop"], [], [], new Resources(1000), 1000);
        Simulator simulator = new(1, new SimOptions
        {
            Scale = new SimScale(1, 1, 1, 1, 0),
            Scenario = new Scenario("approvals", [offer], campaigns),
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Protocol = protocol,
        });
        simulator.World.Runs.VariesOutputs = variesOutputs;
        simulator.World.Begin();
        simulator.Rest(Scenario.StartMicros);
        return simulator;
    }

    // False once the campaigns have completed.
    private static bool Advance(Simulator simulator)
    {
        SimWorld world = simulator.World;
        simulator.Rest(StepMicros);
        return world.Clock.Now <= LongestMicros ? world.User.Completed < world.Campaigns
            : throw world.Monitor.Violation("the campaigns do not complete");
    }

    private static string ViewOf(int depth) => depth == 0 ? "draft" : $"view{depth}";

    private static LogEntry.CampaignSubmitted Campaign(string id, string argument, CampaignId? resumes, int reviews)
    {
        ActivitySpec step = new() { Name = "draft", Plugin = "noop", TimeLimit = TimeSpan.FromMinutes(1) };
        ActivitySpec[] steps =
        [
            step with { Outputs = [new DataRef.Relative("x")] },
            step with { Name = "review", NeedsApproval = true, After = [ViewOf(reviews)] },
            step with
            {
                Name = "publish",
                Arguments = [argument],
                Priority = 1,
                After = ["review"],
                Inputs = [new ActivityInput(new DataRef.Output("draft", "x"), "x")],
            },
            .. Enumerable.Range(1, reviews).Select(i => step with
            {
                Name = ViewOf(i),
                Inputs = [new ActivityInput(new DataRef.Output(ViewOf(i - 1), "x"), "in")],
                Outputs = [new DataRef.Relative("x")],
            }),
        ];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), id, steps, [], new() { ResumeFrom = resumes });
        return new(graph, Digest.Of([1]));
    }
}
