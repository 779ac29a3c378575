using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;
using GroupSettings = Swarm.Sdk.Views.WorkerGroupSettings;
using Verb = Swarm.Protocol.V1.ChangeWorkerGroupRequest.Types.Verb;
using WireSettings = Swarm.Protocol.V1.WorkerGroupSettings;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm worker</c>.</summary>
internal sealed class WorkerClient(FailoverConnection connection)
{
    internal static WorkerReport.Group Read(WorkerGroupStatus wire) => new(
        wire.Agent, wire.Group, wire.Workers, wire.MilliCores / 1e3, wire.BusyMilliCores / 1e3,
        wire.PendingAllocations, wire.UsedCoreHours, wire.IdleCoreHours, wire.LostCoreHours, wire.IsWorkersOnly)
    {
        Settings = wire.Settings is { } settings ? Read(settings) : null,
        Problem = wire.Problem,
    };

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

    /// <summary>Makes a change whose verb is add, set or remove, and returns the group with notes on it.</summary>
    internal async Task<(GroupSettings Group, IReadOnlyList<string> Notes)> ChangeGroupAsync(
        string verb, GroupSettings change, CancellationToken cancellationToken)
    {
        ChangeWorkerGroupRequest request =
            new() { Verb = Enum.Parse<Verb>(verb, ignoreCase: true), Settings = Write(change) };
        ChangeWorkerGroupReply reply = await connection
            .CallAsync((c, r, o) => c.ChangeWorkerGroupAsync(r, o), request, limit: null, cancellationToken)
            .ConfigureAwait(false);
        return (Read(reply.Settings), reply.Notes);
    }

    private static GroupSettings Read(WireSettings wire) => new(
        wire.Name, wire.By, wire.Cores, wire.MemoryMib, wire.Gpus, wire.Nodes, wire.Min, wire.Max,
        TimeSpan.FromMicroseconds(wire.WalltimeMicros), TimeSpan.FromMicroseconds(wire.IdleMicros), wire.With,
        wire.Launcher, wire.Owner, wire.Secrets, wire.KeptData, wire.Exclude);

    private static WireSettings Write(GroupSettings change)
    {
        WireSettings wire = new() { Name = change.Name, With = { change.With } };
        Set<string>(change.By, value => wire.By = value);
        Set<int>(change.Cores, value => wire.Cores = value);
        Set<long>(change.MemoryMib, value => wire.MemoryMib = value);
        Set<int>(change.Gpus, value => wire.Gpus = value);
        Set<int>(change.Nodes, value => wire.Nodes = value);
        Set<int>(change.Min, value => wire.Min = value);
        Set<int>(change.Max, value => wire.Max = value);
        Set<TimeSpan>(change.Walltime, value => wire.WalltimeMicros = (long)value.TotalMicroseconds);
        Set<TimeSpan>(change.Idle, value => wire.IdleMicros = (long)value.TotalMicroseconds);
        Set<string>(change.Launcher, value => wire.Launcher = value);
        Set<string>(change.Owner, value => wire.Owner = value);
        Set<bool>(change.Secrets, value => wire.Secrets = value);
        Set<bool>(change.KeptData, value => wire.KeptData = value);
        Set<string>(change.Exclude, value => wire.Exclude = value);
        return wire;

        static void Set<T>(object? value, Action<T> assign)
        {
            if (value is not null)
            {
                assign((T)value);
            }
        }
    }

    private Task<WorkerTokenReply> CallAsync(WorkerTokenRequest request, CancellationToken cancellationToken) =>
        connection.CallAsync((c, r, o) => c.WorkerTokenAsync(r, o), request, cancellationToken);
}
