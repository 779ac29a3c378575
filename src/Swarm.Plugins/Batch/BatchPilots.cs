using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Submits and lists pilot jobs. They share the <see cref="BatchQueue"/> with all other jobs, so one poll covers both.
/// </summary>
internal sealed class BatchPilots(IBatchSystem system, BatchQueue queue)
{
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
            Needs = new BatchJobRequest(order.Needs, system).Needs,
        };
        (string? id, string refusal) = await queue.SubmitAsync(
            job, [], (why, _) => onWaiting($"{system.Title} is not accepting jobs: {why}"), _ => { }, _ => false,
            cancellationToken);
        if (id is null)
        {
            throw new SwarmException(ErrorCode.PluginRefused, $"{system.Title} refuses the job: {refusal}");
        }

        queue.Expect(new JobStatus(id, job.Name, JobState.Queued));
        return id;
    }

    internal async ValueTask<IReadOnlyList<PilotJob>?> ListAsync(string prefix, CancellationToken cancellationToken)
    {
        JobListing round = await queue.FreshAsync(cancellationToken);
        return round.Error is not null ? null :
        [
            .. round.Jobs.Values
                .Where(job => !job.IsFinal && job.Name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(job => new PilotJob(job.Id, job.Name, job.State == JobState.Active, job.Note)),
        ];
    }
}
