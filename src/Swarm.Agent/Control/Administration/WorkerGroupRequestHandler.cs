using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Workers.Allocations;
using Swarm.Agent.Workers.Pool;
using Swarm.Core.Primitives;
using Swarm.Plugins;
using V1 = Swarm.Protocol.V1;
using Verb = Swarm.Protocol.V1.ChangeWorkerGroupRequest.Types.Verb;

namespace Swarm.Agent.Control.Administration;

/// <summary>Answers <c>swarm worker add</c>, <c>set</c> and <c>remove</c>.</summary>
internal sealed class WorkerGroupRequestHandler(
    WorkerPool pool, WorkerGroups groups, PluginCatalog plugins, LocalAgentInfo self, ICoreReader reader) : IDisposable
{
    private const int MaxOffers = 12;
    private const int MaxPolls = 100;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _changing = new(1);

    public void Dispose() => _changing.Dispose();

    internal async Task<V1.ChangeWorkerGroupReply> ChangeAsync(
        V1.ChangeWorkerGroupRequest request, bool isLocal, CancellationToken cancellationToken)
    {
        if (!isLocal)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed, "a group's jobs run as the agent's user; run this as that user, on its host");
        }

        await _changing.WaitAsync(cancellationToken);
        try
        {
            V1.ChangeWorkerGroupReply reply = new();
            WorkerGroupOptions? old = Find(request.Verb, request.Settings?.Name ?? "");
            WorkerGroupOptions group = request.Verb == Verb.Remove ? old! with { Min = 0, Max = 0 }
                : await CheckAsync(request.Settings ?? new(), old, reply, cancellationToken);
            reply.Notes.AddRange(NotesOn(group, old));
            pool.Groups.Put(group);

            // The campaign that is submitted next must not reach the workers of the old settings.
            await Task.WhenAll(pool.Sessions
                .Where(one => one.Shape.Group == group.Name && one.Grant.IsOutdatedBy(group))
                .Select(one => pool.RetireAsync(one, "its group has changed")));
            reply.Settings = GroupCodec.Write(group);
            await AwaitOfferAsync(group, cancellationToken);
            return reply;
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, pool.Options.State);
        }
        finally
        {
            _changing.Release();
        }
    }

    private static SwarmException Bad(string message) => new(ErrorCode.BadReference, message);

    private static string FlagOf(string key) => key == "name" ? "NAME" : key == "memoryMib" ? "--memory" : $"--{key}";

    private WorkerGroupOptions? Find(Verb verb, string name)
    {
        WorkerGroupOptions? old = pool.Groups.Find(name) is { IsRemoved: false } found ? found : null;
        string group = $"worker group '{Printable.Of(name, 40)}'";
        string? problem = !Enum.IsDefined(verb) ? "this agent does not know that change; upgrade it"
            : pool.Groups.IsConfigured(name)
                ? $"the {group} is in the agent's configuration; change it there, and run 'swarm agent restart'"
            : old is { HasAllocations: false } ? $"the {group} is for workers that you start; choose another name"
            : verb != Verb.Add ? (old is null ? $"{self.Agent} has no {group}; see 'swarm worker list'" : null)
            : old is not null ? $"the {group} exists; change it with 'swarm worker set {name}'"
            : pool.Groups.Current.Groups.Count >= WorkerOptions.MaxGroups
                ? $"an agent can have {WorkerOptions.MaxGroups} groups; remove one"
            : null;
        return problem is null ? old : throw Bad(problem);
    }

    private IActivityPlugin SystemOf(WorkerGroupOptions group)
    {
        string[] usable = [.. self.Capabilities.Plugins.Where(name => plugins.Find(name) is IPilotHost)];
        string by = usable.Where(name => !group.IsBatch || name == group.By).ToArray() is [var only] ? only
            : throw Bad(usable.Length > 0 ? $"name a batch system with --by: {string.Join(" or ", usable)}"
                : $"{self.Agent} has no batch system; start it on a login node ('swarm plugin list' says why)");
        return pool.Groups.Find(group.Name) is { } known && known.By != by
            ? throw Bad($"the jobs of '{group.Name}' are {known.By}'s; add a group with another name")
            : plugins.Find(by)!;
    }

    private async Task<WorkerGroupOptions> CheckAsync(
        V1.WorkerGroupSettings given, WorkerGroupOptions? old, V1.ChangeWorkerGroupReply reply,
        CancellationToken cancellationToken)
    {
        WorkerGroupOptions group = GroupCodec.Apply(given, old ?? new());
        IActivityPlugin system = SystemOf(group);
        PluginReport site = await system.ReportAsync(cancellationToken);
        group = (old is null ? new QueueFit(group, site).WithDefaults(given) : group) with { By = system.Name };
        if (group.GetProblems(FlagOf).ToArray() is [_, ..] problems)
        {
            throw Bad(string.Join("; ", problems));
        }

        try
        {
            BatchAllocator batch = (BatchAllocator)groups.AllocatorOf(group);
            if (group.Terms != old?.Terms
                && await batch.TryOutAsync(pool.Fabric.Folders.Workers, pool.Time, cancellationToken) is { } why)
            {
                reply.Notes.Add($"The batch system has not checked it: {why}. 'swarm status' will show a refusal.");
            }

            return group;
        }
        catch (SwarmException refused)
        {
            string remedy = new QueueFit(group, site).FindLimits() is [_, ..] most
                ? $"use at most {most}, or another partition with --with partition=NAME"
                : $"correct {GroupRemedies.SettingIn(refused.Message, isFlag: true)}";
            throw Bad($"{refused.Message}; {remedy}"
                + (group.Exclude is [] ? ""
                    : $". Without {group.Exclude} too few nodes may be left: lower --nodes, or use --exclude ''")
                + (site.Offers is [] ? "" : $". It has {string.Join("; ", site.Offers.Take(MaxOffers))}"));
        }
    }

    private IEnumerable<string> NotesOn(WorkerGroupOptions group, WorkerGroupOptions? old)
    {
        if (!pool.Groups.Current.Only)
        {
            yield return $"Agent '{self.Agent}' now runs programs only on workers.";
        }

        if (old is null && !self.Capabilities.Plugins.Contains("shell"))
        {
            yield return "Workers run only the agent's plugins: add shell, python, map and function to its 'plugins'.";
        }

        if (old is null && HostPort.Read(self.Endpoint) is { IsLocal: true })
        {
            yield return $"Workers connect to {self.Endpoint}, but {GroupRemedies.ForAddress(self.Endpoint)}.";
        }

        if ((group.IsRemoved || group.Terms != old?.Terms) && pool.Sessions.Any(one => one.Shape.Group == group.Name))
        {
            yield return "Its present allocations end with their attempts, or at once with 'swarm worker revoke'.";
        }

        if (group.IsRemoved && !pool.Options.Workers.Only
            && pool.Groups.Current.Groups.Count(one => !one.IsRemoved) == pool.Options.Workers.Groups.Count + 1)
        {
            yield return $"Agent '{self.Agent}' runs programs on its own cores again after its next start.";
        }
    }

    // A campaign that is submitted next is checked against the log's offer.
    private async Task AwaitOfferAsync(WorkerGroupOptions group, CancellationToken cancellationToken)
    {
        for (int i = 0; i < MaxPolls && group.IsRemoved == await reader.QueryAsync(IsOffered, cancellationToken); i++)
        {
            await Task.Delay(s_poll, pool.Time, cancellationToken);
        }

        bool IsOffered(Core.AgentCore core, Instant now) =>
            core.Queries.View.Find(self.Agent)?.Capabilities.Workers?.Shapes.Contains(group.Shape) == true;
    }
}
