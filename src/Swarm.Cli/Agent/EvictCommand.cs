using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Cli.Pool;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent evict</c>: excludes an agent from the swarm until it is pardoned.</summary>
internal static class EvictCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Name, string? Reason);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("NAME") { Description = "Agent to evict" };
        Option<string?> reason = new("--reason") { Description = "Reason to record with the eviction" };
        return binder.Bind(
            new Command("evict", "Exclude an agent from the swarm until it is pardoned") { name, reason },
            parsed => new Options(parsed.GetRequiredValue(name), parsed.GetValue(reason)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();

        // Asked first, because the agent that answers may be the one that is evicted.
        PoolStatus log = await PoolStatus.ReadAsync(client, cancellationToken);
        await client.EvictAsync(options.Name, options.Reason ?? "", cancellationToken);
        context.Output.Write(new Report()
            .Field("agent", "agent", options.Name)
            .Field("evicted", "evicted", Cell.Of(true))
            .WithQuiet(options.Name));
        if (log.IsReplicated && log.Copies.Any(copy => copy.Agent == options.Name))
        {
            context.Terminal.Warn(
                [$"{options.Name} is still a replica of the log: run 'swarm pool replace {options.Name} NEW'"]);
        }

        return ExitCode.Done;
    }
}
