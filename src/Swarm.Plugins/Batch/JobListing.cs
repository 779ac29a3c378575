namespace Swarm.Plugins.Batch;

/// <summary>The result of one poll of the batch system.</summary>
/// <param name="PolledAt">When the poll started.</param>
/// <param name="Error">Why the poll failed; null if it succeeded.</param>
/// <param name="Jobs">The jobs by id and element.</param>
internal sealed record JobListing(
    long PolledAt, string? Error, IReadOnlyDictionary<(string Id, int? Element), JobStatus> Jobs)
{
    /// <summary>The state before the first poll.</summary>
    internal static JobListing None { get; } = new(0, "not polled yet", new Dictionary<(string, int?), JobStatus>());

    /// <summary>What <see cref="IBatchSystem.OffersCommand"/> printed, if a job has doubtful queues.</summary>
    internal string Offers { get; init; } = "";

    /// <summary>The ids of all jobs of this name.</summary>
    internal IEnumerable<string> IdsOf(string name) =>
        Jobs.Values.Where(job => job.Name == name).Select(job => job.Id).Distinct();

    /// <summary>The ids of jobs with these names that have not ended.</summary>
    internal IReadOnlyList<string> Named(Func<string, bool> isWanted) =>
        [.. Jobs.Values.Where(job => !job.IsFinal && isWanted(job.Name)).Select(job => job.Id).Distinct()];
}
