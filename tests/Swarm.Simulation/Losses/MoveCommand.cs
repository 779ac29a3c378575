using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;

namespace Swarm.Simulation.Losses;

/// <summary>Checks that a resume in a moved project runs a step again exactly if its file has changed.</summary>
public static class MoveCommand
{
    /// <summary>Why each of three agents thinks that the step runs again; empty if it is reused.</summary>
    /// <exception cref="SimulationException">A checker failed.</exception>
    public static string[] ReasonsAfterMove(bool isChanged, int protocol)
    {
        LogEntry.CampaignSubmitted first = Campaign("one", Digest.Of([1]), null);
        LogEntry.CampaignSubmitted second = Campaign("two", Digest.Of([(byte)(isChanged ? 2 : 1)]), first.Graph.Id);
        return ReasonsOfResume(first, second, protocol);
    }

    /// <summary>The same for any campaign of one activity, and one that resumes it.</summary>
    internal static string[] ReasonsOfResume(
        LogEntry.CampaignSubmitted first, LogEntry.CampaignSubmitted second, int protocol)
    {
        Capabilities offer = new([first.Graph.Activities[0].Plugin], [], [], new Resources(1000), 1000);
        Simulator simulator = new(1, new SimOptions
        {
            Scale = new SimScale(3, 3, 1, 1, 0),
            Scenario = new Scenario("moves", [offer, offer, offer], [(0, first), (10, second)]),
            IsUserSteady = true,
            Plan = FaultPlan.None,
            Protocol = protocol,
        });
        simulator.Run();
        return
        [
            .. simulator.World.Agents.Select(
                agent => agent.Process!.Core.Queries.Find(second.Graph.Id)!.Activity(0).RerunReason),
        ];
    }

    internal static int Run(Action<string> write)
    {
        bool isRight = ReasonsAfterMove(isChanged: false, ProtocolVersion.Latest).All(reason => reason.Length == 0)
            && ReasonsAfterMove(isChanged: true, ProtocolVersion.Latest).All(reason => reason.Length > 0);
        write(isRight ? "only a changed file reruns its reader" : "seed 1: a move reruns a step, or hides a change");
        return isRight ? 0 : 1;
    }

    private static LogEntry.CampaignSubmitted Campaign(string folder, Digest content, CampaignId? resumes)
    {
        string data = $".swarm-files/{folder}/data";
        ActivitySpec step = new()
        {
            Name = "count",
            Plugin = "noop",
            TimeLimit = TimeSpan.FromMinutes(1),
            Arguments = [$"--from={data}"],
            Inputs = [new ActivityInput(new DataRef.Relative(data), "in/data")],
        };
        CarriedFile reads = new($"{data}/reads", 1, content, false);
        return new(
            CampaignGraph.Create(CampaignId.Parse(folder), "project", [step], [reads], new() { ResumeFrom = resumes }),
            Digest.Of([1]));
    }
}
