using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Pool;

/// <summary><c>swarm pool checkpoint</c>: takes a checkpoint now.</summary>
internal static class CheckpointCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("checkpoint", "Archive the finished campaigns and take a checkpoint now"),
        _ => 0,
        async (_, context, cancellationToken) =>
        {
            using SwarmClient client = context.Connect();
            PoolStatus.StableCheckpoint taken = await client.Pool.TakeCheckpointAsync(cancellationToken);
            context.Output.Write(new Report()
                .Field("sequence", "stable at entry", Cell.Of(taken.Sequence))
                .Field("digest", "digest", taken.Digest.ToString())
                .WithQuiet($"{taken.Sequence}"));
            return ExitCode.Done;
        });
}
