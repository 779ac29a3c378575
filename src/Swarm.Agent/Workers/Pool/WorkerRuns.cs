using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>
/// The runs that this agent wants its workers to have. A worker is told to end any other, at once or when it returns,
/// which fences the attempt.
/// </summary>
/// <param name="sessionOf">Finds a connected worker by its name.</param>
internal sealed class WorkerRuns(Func<string, WorkerSession?> sessionOf)
{
    private readonly Dictionary<string, List<WorkerRun>> _runs = [];
    private readonly Lock _gate = new();

    /// <summary>The runs whose worker is not connected, and whose lease keeps its allocation.</summary>
    internal IEnumerable<WorkerRun> GetAwaited() => GetAbsent().Where(run => !run.HasLapsed);

    /// <summary>The runs whose worker is not connected.</summary>
    internal WorkerRun[] GetAbsent()
    {
        lock (_gate)
        {
            return [.. _runs.Values.SelectMany(runs => runs).Where(run => !run.IsConnected)];
        }
    }

    internal WorkerRun[] On(string worker)
    {
        lock (_gate)
        {
            return [.. _runs.GetValueOrDefault(worker) ?? []];
        }
    }

    internal WorkerRun? Find(string worker, ActivityId activity, Attempt attempt) =>
        Array.Find(On(worker), run => run.Activity == activity && run.Attempt == attempt);

    /// <param name="replaced">The same run as it was found before its adoption, or null.</param>
    internal void Add(WorkerRun run, WorkerRun? replaced = null)
    {
        lock (_gate)
        {
            _runs.TryAdd(run.Worker, []);
            _runs[run.Worker].Add(run);
            if (sessionOf(run.Worker) is { IsGreeted: true } session)
            {
                Attach(run, session);
            }

            _ = replaced is not null && Remove(replaced);
        }
    }

    /// <returns>False if it has been ended before.</returns>
    internal bool End(WorkerRun run)
    {
        lock (_gate)
        {
            bool wasOpen = Remove(run);
            if (wasOpen)
            {
                run.Session?.Post(new ToWorker { EndedRun = run.Place.Run });
            }

            return wasOpen;
        }
    }

    /// <summary>Gives a worker's runs its new connection, and ends those of its runs that nobody waits for.</summary>
    internal void OnGreeted(WorkerSession session)
    {
        lock (_gate)
        {
            session.IsGreeted = true;
            WorkerRun[] wanted = On(session.Name);
            foreach (string id in session.Ready.Runs.Except(wanted.Select(run => run.Place.Run)))
            {
                session.Post(new ToWorker { EndedRun = id });
            }

            Array.ForEach(wanted, run => Attach(run, session));
        }
    }

    private static void Attach(WorkerRun run, WorkerSession session)
    {
        if (session.Grant.Id == run.Place.Grant)
        {
            run.Session = session;
            session.Count(1, run.MilliCores);
            run.Changed.Raise();
        }
    }

    private bool Remove(WorkerRun run)
    {
        if (!_runs.TryGetValue(run.Worker, out List<WorkerRun>? runs) || !runs.Remove(run))
        {
            return false;
        }

        _ = runs.Count == 0 && _runs.Remove(run.Worker);
        run.Session?.Count(-1, run.MilliCores);
        return true;
    }
}
