using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Data;

/// <summary><c>swarm data copies</c>: shows or sets on how many agents the swarm keeps results.</summary>
internal static class CopiesCommand
{
    internal static Command Create(CommandBinder binder)
    {
        Argument<int?> count = new("COUNT")
        {
            Description = $"The new count, from 1 to {ActivitySpec.MaxCopies} (default: show the current one)",
            Arity = ArgumentArity.ZeroOrOne,
        };
        count.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }]
                && !(int.TryParse(text, out int number) && number is >= 1 and <= ActivitySpec.MaxCopies))
            {
                result.AddError($"COUNT must be a number from 1 to {ActivitySpec.MaxCopies}.");
            }
        });
        return binder.Bind(
            new Command("copies", "Show or set on how many agents outputs and logs are kept") { count },
            parsed => parsed.GetValue(count),
            RunAsync);
    }

    /// <summary>Sets the swarm's count unless <paramref name="count"/> is null, and returns the one in force.</summary>
    internal static async Task<int> CountAsync(SwarmClient client, int? count, CancellationToken cancellationToken)
    {
        V1.CopiesRequest request = count is null
            ? new() : new() { Count = count.Value, Order = client.Connection.ProveRequest($"set-copies {count}") };
        return (await client.Connection.CallAsync((c, r, o) => c.CopiesAsync(r, o), request, cancellationToken)).Count;
    }

    private static async Task<int> RunAsync(int? count, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        int copies = await CountAsync(client, count, cancellationToken);
        context.Output.Write(new Report().Field("copies", "copies", Cell.Of(copies)).WithQuiet($"{copies}"));
        if (count > 1)
        {
            context.Terminal.WriteMessage(
                "Earlier results are copied in the background. 'swarm status' names those that no other agent has "
                + "taken, and 'swarm data locate' shows where a result is.");
        }

        return ExitCode.Done;
    }
}
