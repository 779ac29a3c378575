using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm worker</c>.</summary>
internal sealed class WorkerClient(FailoverConnection connection)
{
    internal static WorkerReport.Group Read(WorkerGroupStatus wire) => new(
        wire.Agent, wire.Group, wire.Workers, wire.MilliCores / 1e3, wire.BusyMilliCores / 1e3,
        wire.PendingAllocations, wire.UsedCoreHours, wire.IdleCoreHours, wire.LostCoreHours, wire.IsWorkersOnly);

    internal async Task<WorkerReport> ListAsync(CancellationToken cancellationToken)
    {
        ListWorkersReply reply = await connection
            .CallAsync((c, r, o) => c.ListWorkersAsync(r, o), new ListWorkersRequest(), cancellationToken)
            .ConfigureAwait(false);
        return new WorkerReport(
            [.. reply.Groups.Select(Read)],
            [
                .. reply.Workers.Select(one => new WorkerReport.Worker(
                    one.Name, one.Shape.Group, ModelCodec.Decode(one.Shape.Resources), one.Shape.Owner,
                    one.Shape.IsShared, one.Token, one.Attempts, TimeSpan.FromMicroseconds(one.RemainingMicros),
                    one.Note)),
            ],
            [
                .. reply.Allocations.Select(
                    one => new WorkerReport.Allocation(one.Name, one.Group, one.Job, one.State, one.Note)),
            ],
            [
                .. reply.Tokens.Select(one => new WorkerReport.Token(
                    one.Id, one.Group, one.Owner, DateTimeOffset.UnixEpoch.AddMicroseconds(one.ExpiresMicros))),
            ]);
    }

    internal async Task<(string Id, string Token, string Address)> NewTokenAsync(
        string group, string owner, TimeSpan valid, CancellationToken cancellationToken)
    {
        WorkerTokenRequest request =
            new() { Group = group, Owner = owner, ValidMicros = (long)valid.TotalMicroseconds };
        WorkerTokenReply reply = await CallAsync(request, cancellationToken).ConfigureAwait(false);
        return (reply.Id, reply.Token, reply.Address);
    }

    internal Task RevokeAsync(string id, CancellationToken cancellationToken) =>
        CallAsync(new WorkerTokenRequest { Revoke = id }, cancellationToken);

    private Task<WorkerTokenReply> CallAsync(WorkerTokenRequest request, CancellationToken cancellationToken) =>
        connection.CallAsync((c, r, o) => c.WorkerTokenAsync(r, o), request, cancellationToken);
}
