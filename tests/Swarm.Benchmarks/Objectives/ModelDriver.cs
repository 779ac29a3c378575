using System.Diagnostics;
using Swarm.Agent.Advising;
using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Objectives;

/// <summary>Runs a cluster with the agent's own adviser. A call takes its real time in virtual time.</summary>
internal sealed class ModelDriver(AdviserOptions options)
{
    private static readonly AgentId s_adviser = AgentId.Parse("agent-0");

    internal static PolicySettings Settings { get; } = new("llm")
    {
        Objectives = "Minimise the makespan: finish all work as early as possible.",
        Adviser = s_adviser,
        CallsPerHour = 600,
    };

    internal int Calls { get; private set; }

    internal int Fallbacks { get; private set; }

    /// <summary>The driver for the variables that an agent would read; null if they name no endpoint.</summary>
    internal static ModelDriver? FromEnvironment()
    {
        AdviserOptions options = new()
        {
            Endpoint = Environment.GetEnvironmentVariable("SWARM_ADVISER__ENDPOINT"),
            Model = Environment.GetEnvironmentVariable("SWARM_ADVISER__MODEL"),
            KeyFile = Environment.GetEnvironmentVariable("SWARM_ADVISER__KEYFILE"),
            Timeout = TimeSpan.FromMinutes(2),
        };
        return options.GetProblems().FirstOrDefault() is { } problem ? throw new FormatException(problem)
            : options.Endpoint is null ? null : new ModelDriver(options);
    }

    internal async Task RunAsync(BatchCluster cluster, CancellationToken cancellationToken)
    {
        QueueAdviser adviser = new(options, TimeProvider.System);
        while (!cluster.IsDone)
        {
            cluster.Run(cluster.Seconds + 1);
            if (cluster.Queries.Policy.DescribeQueue(s_adviser, cluster.Now) is { } queue
                && cluster.Queries.EstimateBrokerMicros(cluster.Now) is var micros && adviser.IsDue(queue, micros))
            {
                long began = Stopwatch.GetTimestamp();
                (LogEntry.QueueAdvised entry, _) = await adviser.AskAsync(queue, micros, cancellationToken);
                cluster.Run(cluster.Seconds + Stopwatch.GetElapsedTime(began).TotalSeconds);
                cluster.Append(entry);
                (Calls, Fallbacks) = (Calls + 1, Fallbacks + (entry.Problem.Length > 0 ? 1 : 0));
            }
        }
    }
}
