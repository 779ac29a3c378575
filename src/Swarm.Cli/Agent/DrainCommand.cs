using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary><c>swarm agent drain</c>: stops an agent from accepting new work, or lets it resume.</summary>
internal static class DrainCommand
{
    /// <summary>The command's options.</summary>
    internal sealed record Options(string? Name, bool Resume);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string?> name = AgentArgument.Create();
        Option<bool> resume = new("--resume") { Description = "Accept new work again" };
        return binder.Bind(
            new Command("drain", "Stop accepting new work; running activities finish, checkpointed ones migrate")
            {
                name, resume,
            },
            parsed => new Options(parsed.GetValue(name), parsed.GetValue(resume)),
            RunAsync);
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.ConnectTo(options.Name);
        (int running, string warning) = await client.DrainWithWarningAsync(options.Resume, cancellationToken);
        context.Terminal.Warn(warning.Length == 0 ? [] : [warning]);
        context.Output.Write(new Report()
            .Field("agent", "agent", client.Agent)
            .Field("draining", "draining", Cell.Of(!options.Resume))
            .Field("running", "still running", Cell.Of(running))
            .WithQuiet(client.Agent));
        return ExitCode.Done;
    }
}
