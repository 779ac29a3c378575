using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Pool;

/// <summary><c>swarm pool status</c>: shows the log's replicas, leader, lag and size.</summary>
internal static class StatusCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("status", "Show the log's replicas, leader, lag and size"),
        _ => 0,
        async (_, context, cancellationToken) =>
        {
            using SwarmClient client = context.Connect();
            PoolStatus status = await PoolStatus.ReadAsync(client, cancellationToken);
            HealthReport? health = status.IsAvailable ? await client.Health.OfSwarmAsync(cancellationToken) : null;
            IEnumerable<HealthReport.Finding> ofHosts = (health?.Findings ?? []).Where(one =>
                one.Check is "disk" or "backup" or "certificate"
                && status.Copies.Any(copy => copy.Agent == one.Subject));
            context.Output.Write(ReportOf(status with { Findings = [.. status.Findings, .. ofHosts] }));
            return status.IsAvailable ? ExitCode.Done : ExitCode.Unreachable;
        });

    internal static Report ReportOf(PoolStatus status) => new Report()
        .Field("kind", "log", status.Reply.IsExternal ? "external" : status.IsReplicated ? "replicated" : "single")
        .Field("available", "available", status.IsAvailable ? Cell.Of(true) : new Cell(false, "no", Tone.Bad))
        .Field("leader", "leader", status.Copies.FirstOrDefault(copy => copy.Role is "leader" or "single")?.Agent ?? "")
        .Field("standby", "backup at", status.Standby)
        .Field("lastSequence", "last entry", IfKnown(status, Cell.Of(status.Reply.LastSequence)))
        .Field("firstSequence", "first entry", IfKnown(status, Cell.Of(status.Reply.FirstSequence)))
        .Field("checkpoint", "snapshot", status.Reply.Checkpoint is { } newest
            ? new Cell(newest.Sequence, $"entry {newest.Sequence}, {CampaignMapper.At(newest.BrokerMicros):u}")
            : IfKnown(status, new Cell(0L, "none yet")))
        .Field("sizeBytes", "size", IfKnown(status, Cell.Bytes(status.Reply.SizeBytes)))
        .Table("replicas", "copies", Grid.Of(
            status.Copies,
            new Column<PoolStatus.Copy>("agent", "agent", copy => Cell.Of(copy.Agent)),
            new("role", "role",
                copy => Cell.Of(copy.Role, copy.Role is "offline" or "unknown" ? Tone.Bad : Tone.Plain)),
            new("lag", "lag", copy => Cell.Count(copy.Lag), IsNumber: true),
            new("address", "address", copy => Cell.Of(copy.Address)),
            new("routePort", "route port", copy => Cell.Count(copy.Replica.RoutePort), IsNumber: true)))
        .Lines("warnings", "warnings", [.. status.Findings.Select(one => $"{one}")], Tone.Bad)
        .WithQuiet(status.Copies.Select(copy => copy.Agent));

    private static Cell IfKnown(PoolStatus status, Cell cell) => status.IsAvailable ? cell : cell with { Text = "-" };
}
