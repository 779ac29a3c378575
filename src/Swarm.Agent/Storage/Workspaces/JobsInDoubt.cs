namespace Swarm.Agent.Storage.Workspaces;

/// <summary>
/// Finds the undeclared files that an unfinished job may have written, and the finished jobs that may have written to
/// them too. Only the times show who wrote such a file, so a retry drops it and repeats those jobs.
/// </summary>
/// <param name="Files">The files to drop.</param>
/// <param name="Outputs">The outputs of the jobs to repeat.</param>
/// <param name="SinceNanos">The start of the first job that is unfinished or repeated.</param>
internal sealed record JobsInDoubt(HashSet<string> Files, HashSet<string> Outputs, long SinceNanos)
{
    /// <param name="sinceNanos">The start of the first unfinished job.</param>
    /// <param name="undeclared">The undeclared files, from their creation to their last write.</param>
    /// <param name="finished">The finished outputs, from the start of their jobs to the end.</param>
    internal static JobsInDoubt Find(long sinceNanos, IEnumerable<Period> undeclared, IEnumerable<Period> finished)
    {
        Queue<Period> files = new(undeclared.OrderByDescending(file => file.EndNanos));
        Queue<Period> jobs = new(finished.OrderByDescending(job => job.EndNanos));
        (HashSet<string> dropped, HashSet<string> repeated) = ([], []);
        long firstCreatedNanos = long.MaxValue;
        while (true)
        {
            if (files.TryPeek(out Period file) && file.EndNanos >= sinceNanos)
            {
                dropped.Add(files.Dequeue().Name);
                firstCreatedNanos = Math.Min(firstCreatedNanos, file.StartNanos);
            }
            else if (jobs.TryPeek(out Period job) && job.EndNanos >= firstCreatedNanos)
            {
                repeated.Add(jobs.Dequeue().Name);
                sinceNanos = Math.Min(sinceNanos, job.StartNanos);
            }
            else
            {
                return new JobsInDoubt(dropped, repeated, sinceNanos);
            }
        }
    }

    /// <summary>The time in which a file was written. An unknown start is 0.</summary>
    internal readonly record struct Period(string Name, long StartNanos, long EndNanos);
}
