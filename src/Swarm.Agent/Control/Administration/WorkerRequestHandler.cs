using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Wire;
using Swarm.Agent.Workers.Allocations;
using Swarm.Agent.Workers.Pool;
using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Swarm.Protocol;
using Row = Swarm.Protocol.V1.ListWorkersReply.Types;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Answers <c>swarm worker</c>, and describes the workers for <c>swarm status</c>.</summary>
internal sealed class WorkerRequestHandler(
    AgentOptions options, WorkerGrants grants, WorkerPool pool, WorkerGroups groups)
{
    private static readonly TimeSpan s_maxValid = TimeSpan.FromDays(3650);

    /// <summary>The groups that are configured or have had a worker; at least one if only workers run.</summary>
    internal IEnumerable<V1.WorkerGroupStatus> Groups => Settings.All.Select(StatusOf).Where((group, i) =>
        i < Settings.Groups.Count || (i == 0 && Settings.Only) || group.Workers > 0
        || group.UsedCoreHours + group.IdleCoreHours > 0);

    private WorkerOptions Settings => pool.Groups.Current;

    private IEnumerable<Row.Worker> Unreachable => pool.Runs.GetAbsent().GroupBy(run => run.Worker)
        .ExceptBy(pool.Sessions.Select(one => one.Name), runs => runs.Key)
        .OrderBy(runs => runs.Key, StringComparer.Ordinal).Select(runs => new Row.Worker
        {
            Name = runs.Key,
            Shape = runs.First().Place.Shape,
            Token = runs.First().Place.Grant,
            Attempts = runs.Count(),
            BusyMilliCores = runs.Sum(run => run.MilliCores),
            Note = runs.All(run => run.HasLapsed) ? "unreachable beyond its leases; others may take its work"
                : runs.Max(run => run.AwaitedUntil) is { } until
                ? LeaseNote.Of(until.ToUnixTimeMilliseconds() * 1000) : "unreachable",
        });

    internal V1.ListWorkersReply List(bool showsTokens) => new()
    {
        Groups = { Groups.Select(group => WithDetails(group, showsTokens)) },
        Workers =
        {
            pool.Sessions.OrderBy(one => one.Name, StringComparer.Ordinal).Select(one => new Row.Worker
            {
                Name = one.Name,
                Shape = WorkerCodec.Write(one.Shape),
                Token = one.Grant.Id,
                Attempts = one.Attempts,
                BusyMilliCores = one.BusyMilliCores,
                RemainingMicros = one.RemainingMicros,
            }),
            Unreachable,
        },
        Allocations =
        {
            groups.All.SelectMany(group => group.Allocations.OrderBy(one => one.SubmittedAt).Select(one =>
                new Row.Allocation
                {
                    Name = one.Name,
                    Group = group.Options.Name,
                    Job = grants.Find(one.Name)?.Job ?? "",
                    State = one.Ending.IsCancellationRequested
                        || grants.Find(one.Name)?.IsOutdatedBy(group.Options) == true
                        ? "ending" : one.Stage.ToString().ToLowerInvariant(),
                    Note = one.Suspension is null ? one.Note : $"suspended on {one.Note}",
                })),
        },
        Tokens =
        {
            grants.All.Where(one => showsTokens && !one.IsAllocation).OrderBy(one => one.Expires).Select(one =>
                new Row.Token
                {
                    Id = one.Id,
                    Group = one.Group,
                    Owner = one.Owner,
                    ExpiresMicros = one.Expires!.Value.ToUnixTimeMilliseconds() * 1000,
                }),
        },
    };

    internal IEnumerable<V1.HealthFinding> Check()
    {
        const string Forget = "end it by hand, and run 'swarm worker revoke' with its name";
        V1.HealthFinding Problem(string group, string what, string remedy) => HealthFindings.Problem(
            HealthFindings.Worker, options.Name, $"worker group '{group}' of {options.Name}: {what}", remedy);
        return
        [
            .. groups.All.Where(group => group.Problem is not null).Select(group =>
                Problem(group.Options.Name, group.Problem!, "correct that; the agent tries again while work waits")),
            .. groups.All.SelectMany(group => group.Allocations.Where(one => one.IsStuck)
                .Select(one => Problem(group.Options.Name, $"allocation {one.Name}: {one.Note}", Forget))),
            .. groups.All.SelectMany(group => group.Allocations.Select(one => one.Shortage).OfType<string>()
                .Select(what => Problem(group.Options.Name, what, "repair those nodes, or exclude them"))),
            .. groups.All.SelectMany(group => group.Allocations.Select(one => (one.Name, Why: one.Suspension))
                .Where(one => one.Why is not null).Select(one => Problem(
                    group.Options.Name, one.Why!, $"wait, or replace it with 'swarm worker revoke {one.Name}'"))),
            .. grants.All.Where(one => one.IsAllocation && groups.All.All(group => group.Options.Name != one.Group))
                .Select(one => Problem(one.Group, $"it is gone, and has left allocation {one.Id} ({one.Job})", Forget)),
        ];
    }

    internal async Task<V1.WorkerTokenReply> TokenAsync(
        V1.WorkerTokenRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return request.Revoke.Length > 0 ? await RevokeAsync(request.Revoke) : Make(request);
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, options.State);
        }
    }

    private static SwarmException Bad(string message) => new(ErrorCode.BadReference, message);

    private V1.WorkerGroupStatus StatusOf(WorkerGroupOptions group)
    {
        V1.WorkerGroupStatus status = pool.Meter.Read(group.Name);
        status.Agent = options.Name;
        status.IsWorkersOnly = Settings.Only;
        status.PendingAllocations = groups.All.Where(one => one.Options.Name == group.Name)
            .SelectMany(one => one.Allocations)
            .Count(one => one.Stage != PilotStage.Working && !one.Ending.IsCancellationRequested);
        return status;
    }

    private V1.WorkerGroupStatus WithDetails(V1.WorkerGroupStatus status, bool isOperator)
    {
        if (groups.All.FirstOrDefault(one => one.Options.Name == status.Group) is { } group)
        {
            status.Problem = group.Problem ?? group.Allocations.Max(one => one.Suspension ?? one.Shortage) ?? "";
            status.Settings =
                GroupCodec.Write(isOperator ? group.Options : group.Options with { With = [], Launcher = [] });
        }

        return status;
    }

    private async Task<V1.WorkerTokenReply> RevokeAsync(string id)
    {
        if (groups.All.SelectMany(group => group.Allocations).FirstOrDefault(one => one.Name == id) is
            { IsStuck: false } allocation)
        {
            await allocation.Ending.CancelAsync();
        }
        else if (grants.Find(id) is not null || !pool.TryGiveUp(id))
        {
            grants.Remove(grants.Find(id)?.Id ?? throw Bad(
                $"{options.Name} has no token, allocation or worker '{Printable.Of(id, 64)}'; "
                + "see 'swarm worker list'"));
            pool.DismissRevoked();
        }

        return new V1.WorkerTokenReply { Id = id };
    }

    private V1.WorkerTokenReply Make(V1.WorkerTokenRequest request)
    {
        if (Settings.All.Where(one => request.Group.Length > 0 ? one.Name == request.Group : !one.HasAllocations)
            .ToArray() is not [var group])
        {
            throw Bad($"name one of the worker groups of {options.Name}: "
                + string.Join(", ", Settings.All.Select(one => one.Name)));
        }

        string? problem = request.ValidMicros <= 0 || request.ValidMicros > s_maxValid.TotalMicroseconds
            ? "a token can be valid for at most ten years"
            : request.Owner.Length > 128 || Names.HasControl(request.Owner) || request.Owner is ['@' or '*', ..]
                ? "the owner must be the name of one user"
            : request.Owner.Length > 0 && group.Owner.Length > 0 && request.Owner != group.Owner
                ? $"the group '{group.Name}' is only for {group.Owner}; choose another group"
            : null;
        (string token, WorkerGrant grant) = problem is not null ? throw Bad(problem) : grants.Add(new WorkerGrant(
            "", group.Name, request.Owner, pool.Time.GetUtcNow().AddMicroseconds(request.ValidMicros)));
        return new V1.WorkerTokenReply { Id = grant.Id, Token = token, Address = grants.Address };
    }
}
