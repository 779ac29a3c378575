using System.Collections.Concurrent;
using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Submits and lists pilot jobs. They share the <see cref="BatchQueue"/> with all other jobs, so one poll covers both.
/// </summary>
internal sealed class BatchPilots(IBatchSystem system, BatchQueue queue)
{
    private readonly ConcurrentDictionary<string, JobRequirements> _queued = [];

    /// <summary>
    /// Why the batch system does not yet accept some activities' jobs, by name, as at a user's limit. They are listed
    /// as queued, so that an idle allocation can make room.
    /// </summary>
    internal ConcurrentDictionary<string, string> Refused { get; } = [];

    internal static IReadOnlyList<string> Check(IBatchSystem system, PilotOrder order) =>
        new BatchJobRequest(order.Needs, system).Problems;

    internal async ValueTask<string> SubmitAsync(
        PilotOrder order, Action<string> onWaiting, CancellationToken cancellationToken)
    {
        JobSpec job = new()
        {
            Name = order.Name,
            Script = order.Script,
            WorkingDirectory = Path.GetDirectoryName(order.Script)!,
            SystemLogPath = Path.ChangeExtension(order.Script, ".log"),
            WritesOwnLog = true,
            Needs = new BatchJobRequest(order.Needs, system).Needs,
        };
        (string? id, string refusal) = await queue.SubmitAsync(
            job, [], (why, _) => onWaiting($"{system.Title} is not accepting jobs: {why}"), _ => { }, _ => false,
            cancellationToken);
        if (id is null)
        {
            throw new SwarmException(ErrorCode.PluginRefused, $"{system.Title} refuses the job: {refusal}");
        }

        _queued[id] = queue.RequestOf(job.Needs);
        queue.Expect(new JobStatus(id, job.Name, JobState.Queued));
        return id;
    }

    internal async ValueTask<IReadOnlyList<PilotJob>?> ListAsync(string prefix, CancellationToken cancellationToken)
    {
        string[] known = [.. _queued.Keys];
        JobListing round = await queue.FreshAsync(cancellationToken);
        foreach (string id in round.Error is not null ? []
            : known.Except(round.Jobs.Values.Where(job => job.State == JobState.Queued).Select(job => job.Id)))
        {
            _queued.TryRemove(id, out _);
        }

        return round.Error is not null ? null :
        [
            .. round.Jobs.Values
                .Where(job => !job.IsFinal && job.Name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(job => new PilotJob(job.Id, job.Name, job.State == JobState.Active, job.Note)
                {
                    Obstacle = ObstacleOf(job, round.Offers),
                    IsSuspended = job.IsSuspended,
                }),
            .. Refused.Where(job => job.Key.StartsWith(prefix, StringComparison.Ordinal))
                .Select(job => new PilotJob("", job.Key, HasBegun: false, job.Value)),
        ];
    }

    private string? ObstacleOf(JobStatus job, string offers) => job.IsUnsatisfiable
        || (job.DoubtfulQueues.Length > 0 && _queued.TryGetValue(job.Id, out JobRequirements? needs)
            && system.FitsNoQueue(job, needs, offers))
        ? $"{system.Title} will never run the job ({job.Note})" : null;
}
