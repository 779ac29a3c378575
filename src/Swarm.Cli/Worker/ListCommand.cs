using System.CommandLine;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Listed = Swarm.Protocol.V1.ListWorkersReply.Types;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Cli.Worker;

/// <summary><c>swarm worker list</c>: an agent's worker groups, workers, allocations and tokens.</summary>
internal static class ListCommand
{
    internal static Command Create(CommandBinder binder) => binder.Bind(
        new Command("list", "List an agent's workers, its allocations, and the core-hours used and wasted"),
        _ => 0,
        async (_, context, cancellationToken) =>
        {
            using SwarmClient client = context.Connect();
            V1.ListWorkersReply all = await client.Connection
                .CallAsync((c, r, o) => c.ListWorkersAsync(r, o), new V1.ListWorkersRequest(), cancellationToken);
            context.Output.Write(ReportOf(all));
            if (all.Groups.Count == 0 && context.Form == OutputForm.Table)
            {
                context.Terminal.WriteMessage(
                    "This agent has no workers; --agent asks another. Add one with 'swarm worker token' and "
                    + "'swarm worker start', or the nodes of a cluster with 'swarm worker add'.");
            }

            return ExitCode.Done;
        });

    internal static Grid GridOf(IReadOnlyList<HealthReport.WorkerGroup> groups) => Grid.Of(
        groups,
        new Column<HealthReport.WorkerGroup>("agent", "agent", one => Cell.Of(one.Agent)),
        new("group", "group", one => Cell.Of(one.Name)),
        new("workers", "workers", one => Cell.Of(one.Workers), IsNumber: true),
        new("cores", "cores", one => new Cell(one.Cores, $"{one.Cores:0.#}"), IsNumber: true),
        new("busyCores", "busy", one => new Cell(one.BusyCores, $"{one.BusyCores:0.#}"), IsNumber: true),
        new("pendingAllocations", "pending", one => Cell.Of(one.PendingAllocations), IsNumber: true),
        new("usedCoreHours", "core-h used", one => Cell.Hours(one.UsedCoreHours), IsNumber: true),
        new("idleCoreHours", "idle", one => Cell.Hours(one.IdleCoreHours), IsNumber: true),
        new("lostCoreHours", "lost", one => Cell.Hours(one.LostCoreHours), IsNumber: true));

    private static Report ReportOf(V1.ListWorkersReply all) => new Report()
        .Table("groups", "groups", GridOf([.. all.Groups.Select(HealthClient.Read)]))
        .Table("settings", "settings", GroupCommand.GridOf(
            [.. all.Groups.Select(one => one.Settings).OfType<V1.WorkerGroupSettings>()]))
        .Table("workers", "workers", Grid.Of(
            all.Workers,
            new Column<Listed.Worker>("name", "name", one => Cell.Of(one.Name)),
            new("group", "group", one => Cell.Of(one.Shape.Group)),
            new("resources", "resources", one => Cell.Of(ModelCodec.Decode(one.Shape.Resources))),
            new("attempts", "attempts", one => Cell.Of(one.Attempts), IsNumber: true),
            new("files", "files", one => Cell.Of(one.Shape.IsShared ? "shared" : "copied")),
            new("remainingMicros", "ends in", one => Cell.Of(CampaignMapper.Span(one.RemainingMicros)), IsNumber: true),
            new("owner", "owner", one => Cell.Of(one.Shape.Owner)),
            new("token", "token", one => Cell.Of(one.Token)),
            new("note", "note", one => Cell.Reason(one.Note))))
        .Table("allocations", "allocations", Grid.Of(
            all.Allocations,
            new Column<Listed.Allocation>("name", "name", one => Cell.Of(one.Name)),
            new("group", "group", one => Cell.Of(one.Group)),
            new("job", "job", one => Cell.Of(one.Job)),
            new("state", "state", one => Cell.Of(one.State)),
            new("note", "note", one => Cell.Reason(one.Note))))
        .Table("tokens", "tokens", Grid.Of(
            all.Tokens,
            new Column<Listed.Token>("id", "id", one => Cell.Of(one.Id)),
            new("group", "group", one => Cell.Of(one.Group)),
            new("owner", "owner", one => Cell.Of(one.Owner)),
            new("expiresMicros", "expires", one => Cell.Of(CampaignMapper.At(one.ExpiresMicros)))))
        .Lines("problems", "problems", [
            .. all.Groups.Where(one => one.Problem.Length > 0)
                .Select(one => Printable.Of($"{one.Group}: {one.Problem}", 2000)),
        ])
        .WithQuiet(all.Workers.Select(one => one.Name));
}
