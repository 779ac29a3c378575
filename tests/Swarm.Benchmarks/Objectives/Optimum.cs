using System.Diagnostics;
using System.Globalization;

namespace Swarm.Benchmarks.Objectives;

/// <summary>What Google OR-Tools finds for an instance. It runs as a program of its own, tests/Swarm.Optimum.</summary>
/// <param name="Best">The shortest makespan that it found, in seconds.</param>
/// <param name="Bound">The lower bound that it proved.</param>
internal sealed record Optimum(double Best, double Bound)
{
    /// <summary>Solves the instance of a schedule, starting from that schedule.</summary>
    internal static async Task<Optimum> FindAsync(BatchFigures known, int seconds, CancellationToken cancellationToken)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "../../Swarm.Optimum/release/Swarm.Optimum.dll");
        ProcessStartInfo start = new(
            "dotnet", [program, $"{BatchWorkloads.Nodes}", $"{BatchWorkloads.MemoryGb}", $"{seconds}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process solver = Process.Start(start)!;

        // Run times are whole seconds, so the schedule stays valid without the milliseconds that its decisions took.
        await solver.StandardInput.WriteAsync(string.Concat(known.Runs.Select(run =>
            $"{run.Job.ArrivalSeconds} {run.Job.Seconds} {run.Job.Cores} {run.Job.MemoryGb} "
            + $"{(long)run.StartSeconds}\n")));
        solver.StandardInput.Close();
        string output = await solver.StandardOutput.ReadToEndAsync(cancellationToken);
        await solver.WaitForExitAsync(cancellationToken);
        return solver.ExitCode == 0 && output.Split(' ') is [var best, var bound]
            ? new Optimum(
                double.Parse(best, CultureInfo.InvariantCulture), double.Parse(bound, CultureInfo.InvariantCulture))
            : throw new InvalidOperationException("OR-Tools gave no result; ./bench.sh objectives builds it");
    }
}
