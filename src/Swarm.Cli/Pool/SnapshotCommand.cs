using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Protocol;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Pool;

/// <summary><c>swarm pool snapshot</c>: takes a snapshot now.</summary>
internal static class SnapshotCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("snapshot", "Archive the finished campaigns and take a snapshot of the swarm's state now"),
        _ => 0,
        async (_, context, cancellationToken) =>
        {
            using SwarmClient client = context.Connect();
            V1.StableCheckpoint taken = await client.Connection
                .CallAsync((c, r, o) => c.TakeCheckpointAsync(r, o), new V1.TakeCheckpointRequest(), cancellationToken);
            context.Output.Write(new Report()
                .Field("sequence", "stable at entry", Cell.Of(taken.Sequence))
                .Field("digest", "digest", ModelCodec.Decode(taken.Digest).ToString())
                .WithQuiet($"{taken.Sequence}"));
            return ExitCode.Done;
        });
}
