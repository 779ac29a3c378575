using Swarm.Model;

namespace Swarm.Benchmarks.Activities;

/// <summary>Runs the wanted parts of a group. One that fails is reported, and the others continue.</summary>
internal sealed class BenchmarkParts(Func<string, bool> isWanted, BenchmarkReport figures)
{
    internal async Task RunAsync(string part, Func<Task> run)
    {
        try
        {
            await (isWanted(part) ? run() : Task.CompletedTask);
        }
        catch (Exception broken) when (IsFailure(broken))
        {
            figures.ReportFailure(part, broken.Message);
        }
    }

    /// <summary>Whether it is a failure of the measured system, as opposed to a bug in the benchmark.</summary>
    internal static bool IsFailure(Exception error) =>
        error is TimeoutException or InvalidOperationException or SwarmException or IOException;
}
