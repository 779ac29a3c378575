using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>Runs real agents, a real broker and real programs on some hosts.</summary>
internal sealed class DaemonBackend(IHosts hosts) : IBackend
{
    public string Name => hosts.Name;

    public string Environment => hosts.Environment;

    public bool AddsLatencies => hosts is not SshHosts { EmulatesLatencies: false };

    public async Task<IReadOnlyList<string>> GetRefusalReasonsAsync(
        IReadOnlyList<RunPlan> plans, CancellationToken cancellationToken)
    {
        Setup[] setups = [.. plans.Select(plan => plan.Setup).Distinct()];
        List<string> refusals =
        [
            .. plans.SelectMany(plan => DaemonLimits.RefusalReasonsOf(plan, hosts))
                .Concat(plans.SelectMany(plan => SiteLinker.GetRefusalReasons(plan, hosts)))
                .Concat(setups.SelectMany(setup => DaemonAdvice.GetRefusalReasons(setup, hosts)))
                .Concat(setups.SelectMany(hosts.GetRefusalReasons)).Distinct(),
        ];
        if (refusals.Count > 0)
        {
            return refusals;
        }

        await hosts.ConnectAsync(setups, cancellationToken);
        refusals.AddRange(await hosts.CheckNetworkAsync().WaitAsync(cancellationToken));

        // A founder needs a broker in any case.
        foreach (((INode node, string host), FaultKind kind) in plans.SelectMany(plan => plan.Faults
            .SelectMany(fault => fault.Targets.Select(agent => (hosts.Find(plan.Setup, agent), fault.Setup.Kind)))
            .Concat(plan.Setup.Agents.Select(
                (_, agent) => (hosts.Find(plan.Setup, plan.Setup.FounderOf(agent)), FaultKind.KillBroker)))).Distinct())
        {
            if (await node.GetRefusalReasonAsync(kind).WaitAsync(cancellationToken) is { } refusal)
            {
                refusals.Add($"on {host}, {refusal}");
            }
        }

        return refusals;
    }

    public async Task<RunRecord> RunAsync(RunPlan plan, Action<string> progress, CancellationToken cancellationToken)
    {
        await using INetwork network = await hosts.CreateNetworkAsync(plan);
        DeployedAgent[] agents =
            [.. plan.Setup.Agents
                .Select((agent, i) => new DeployedAgent(i, agent.Name, hosts.Find(plan.Setup, i).Node))];
        DaemonAdvice advice = new(plan, agents);
        try
        {
            await Task.WhenAll(agents.Select(
                agent => agent.Node.PrepareAsync(advice.AddTo(LaunchOf(plan, network, agent.Index), agent.Index))));
            await network.SetAsync(Impairment.Of([]));
            DeployedAgent[][] swarms = DeployedAgent.BySwarm(plan.Setup, agents);
            await Task.WhenAll(swarms.Select(swarm => SwarmFounder.FoundAsync(swarm, progress, cancellationToken)));
            await SiteLinker.LinkAsync(plan.Setup, [.. swarms.Select(swarm => swarm[0])], progress, cancellationToken);
            progress("warming up");
            await Task.WhenAll(swarms.Select(swarm => WarmUp.RunAsync(
                swarm,
                swarms.Where(other => other != swarm).Select(other => plan.Setup.SiteOf(other[0].Index)),
                cancellationToken)));
            await advice.BeginAsync().WaitAsync(cancellationToken);
            RunRecord run = await MeasureAsync(plan, new DaemonRun(plan, agents, network, progress), cancellationToken);
            return await advice.AddToAsync(run).WaitAsync(cancellationToken);
        }
        finally
        {
            // A node that fails here cleans up when its input closes.
            await ((Task)Task.WhenAll(agents.Select(agent => agent.Node).Distinct().Select(node => node.ResetAsync())))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public ValueTask DisposeAsync() => hosts.DisposeAsync();

    private async Task<RunRecord> MeasureAsync(RunPlan plan, DaemonRun run, CancellationToken cancellationToken)
    {
        (INode Node, string Host)[] used =
            [.. plan.Setup.Agents.Select((_, agent) => hosts.Find(plan.Setup, agent)).Distinct()];
        Task<HostLoad[]> ReadLoadsAsync() =>
            Task.WhenAll(used.Select(one => one.Node.GetLoadAsync())).WaitAsync(cancellationToken);
        HostLoad[] before = await ReadLoadsAsync();
        RunRecord record = await run.RunAsync(cancellationToken);
        HostLoad[] after = await ReadLoadsAsync();
        return record with
        {
            Warnings = [.. OverloadWarning.Of(used.Select(one => one.Host).Zip(before, after)), .. record.Warnings],
        };
    }

    private static AgentLaunch LaunchOf(RunPlan plan, INetwork network, int index)
    {
        Setup setup = plan.Setup;
        AgentSetup agent = setup.Agents[index];
        return new AgentLaunch(
            agent.Name,
            agent.Speed,
            [
                $"listen={network.AddressOf(index)}", $"cores={agent.Cores}", $"memoryMib={agent.MemoryMib}",
                FormattableString.Invariant($"speed={agent.Speed}"), $"agreement.policy={setup.Agreement.Configured}",
                $"agreement.mode={setup.Agreement.Rules.Mode}", $"agreement.seats={setup.Agreement.Seats}",
                $"agreement.depth={setup.Agreement.Depth}", .. agent.Tags.Select((tag, i) => $"tags.{i}={tag}"),
                $"agreement.deadAfter={setup.Agreement.DeadAfter.TotalMilliseconds:0}ms",
                $"agreement.lossWait={setup.Agreement.LossWait.TotalMilliseconds:0}ms",

                // Probing the other plugins would take most of an agent's start.
                .. setup.Workload.Campaign?.Graph.Activities.All(WitnessedJob.CanWrap) == false
                    ? (string[])[] : ["plugins.0=shell"],
                .. SiteLinker.SettingsOf(setup, index),
                .. setup.Settings,
            ],
            network.PrefixOf(index),
            [.. plan.Faults.Where(fault => fault.Targets.Contains(index)).Select(fault => fault.Setup.Kind)],
            network.EmulatedLatencies);
    }
}
