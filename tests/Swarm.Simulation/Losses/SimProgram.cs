using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Losses;

/// <summary>An open campaign that a case drives by hand, through the first agent. Each entry takes 3 s.</summary>
internal sealed class SimProgram
{
    private readonly Simulator _simulator;

    /// <summary>Opens the campaign with one step.</summary>
    internal SimProgram(Simulator simulator, string id, ActivitySpec first, CampaignSettings? settings = null)
    {
        (_simulator, Id) = (simulator, CampaignId.Parse(id));
        CampaignGraph graph = CampaignGraph.Create(Id, id, [first], [], (settings ?? new()) with { IsOpen = true });
        Send(new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
    }

    internal CampaignId Id { get; }

    internal CampaignQueries Campaign => World.Agents[0].Process!.Core.Queries.Find(Id)!;

    private SimWorld World => _simulator.World;

    internal void Add(params ActivitySpec[] steps) => Append(empty => empty with { Activities = steps });

    internal void Append(Func<CampaignAppend, CampaignAppend> fill) =>
        Send(SimSteering.Entry(fill(new(Id, Campaign.Header.Program.Appends + 1, Writer: 1))));

    internal void Complete() => Append(empty => empty with { State = ProgramState.Completed });

    internal void Cancel() => Send(new LogEntry.CampaignCanceled(Id, "") { IsSafe = true });

    internal void Cancel(string step) => Append(empty => empty with { Canceled = [step] });

    internal void ReportLost(string step) => Send(new LogEntry.CampaignRetried(Id, [])
    {
        Lost = [new LostOutput(IndexOf(step), Campaign.Activity(IndexOf(step)).Attempt, IsDenied: false)],
    });

    internal Attempt AttemptOf(string step) => Campaign.Activity(IndexOf(step)).Attempt;

    internal ActivityState StateOf(string step) => Campaign.Activity(IndexOf(step)).State;

    internal bool IsReused(string step) => Campaign.OriginOf(IndexOf(step)) is not null;

    internal void Expect(params (string Step, ActivityState State)[] expected)
    {
        foreach ((string step, ActivityState state) in expected)
        {
            Require(StateOf(step) == state, $"'{step}' of {Id} is {StateOf(step)}, not {state}");
        }
    }

    internal void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw World.Monitor.Violation(otherwise);
        }
    }

    private int IndexOf(string step) =>
        Campaign.Graph.TryFind(step, out int index) ? index : throw World.Monitor.Violation($"'{step}' is refused");

    private void Send(LogEntry entry)
    {
        World.EventLog.Append(World.Agents[0], entry, _ => { });
        _simulator.Rest(3_000_000);
    }
}
