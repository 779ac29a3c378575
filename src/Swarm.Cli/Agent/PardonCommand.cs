using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent pardon</c>: readmits an agent that was banned or evicted.</summary>
internal static class PardonCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string Name);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> name = new("NAME") { Description = "Agent to readmit" };
        return binder.Bind(
            new Command("pardon", "Readmit an agent that was barred or evicted") { name },
            parsed => new Options(parsed.GetRequiredValue(name)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        await client.PardonAsync(options.Name, cancellationToken);
        context.Output.Write(new Report()
            .Field("agent", "agent", options.Name)
            .Field("pardoned", "pardoned", Cell.Of(true))
            .WithQuiet(options.Name));
        return ExitCode.Done;
    }
}
