using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>Asks the log before an activity that starts at most once runs, and checks that none runs again.</summary>
internal sealed class SimStarts(SimWorld world)
{
    private const long PaceMicros = 100_000;

    /// <summary>The activities whose programs have started, once for each start.</summary>
    internal List<ActivityId> Started { get; } = [];

    /// <summary>The outcomes with which the next starts end at once.</summary>
    internal Queue<ActivityOutcome> Interruptions { get; } = new();

    /// <summary>Starts a run's program as soon as it may, as an agent does.</summary>
    internal void Claim(SimProcess process, RunOrder order, Action start)
    {
        if (!SimRuns.IsRunning(process, order))
        {
            return;
        }

        if (process.Core.Queries.Find(order.Activity.Campaign)?.MayStart(order.Activity.Index, order.Attempt) != true)
        {
            RunReport request = RunReport.AskingToStart(order.Activity, order.Attempt);
            world.EventLog.Append(
                process.Agent,
                new LogEntry.Running(process.Self, [request]),
                _ => world.Clock.After(PaceMicros, () => Claim(process, order, start)));
            return;
        }

        int allowed = 1 + world.EventLog.Entries.Count(entry =>
            entry.Event is LogEntry.CampaignRetried { Attempt: null } retried
            && retried.Campaign == order.Activity.Campaign && retried.Activities.Contains(order.Activity.Index));
        Started.Add(order.Activity);
        if (Started.Count(one => one == order.Activity) > allowed)
        {
            throw world.Monitor.Violation($"{order.Activity} starts again, although no retry has named it");
        }

        if (Interruptions.TryDequeue(out ActivityOutcome? outcome))
        {
            world.Runs.End(process, order, outcome);
            return;
        }

        start();
    }
}
