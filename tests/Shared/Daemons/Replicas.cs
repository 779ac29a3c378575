using System.Text.Json;

namespace Swarm.Tests;

/// <summary>Sets up, observes and breaks a swarm whose log is replicated on its agents.</summary>
internal static class Replicas
{
    /// <summary>The limit for a change of the replicas, or for recovery from a fault.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(180);

    /// <summary>The path of a nats-server that can replicate.</summary>
    internal static string Server => RequiresToolAttribute.Find(RequiresToolAttribute.ReplicatingNats)
        ?? throw new FileNotFoundException("nats-server 2.15 is missing: run scripts/install.sh test");

    /// <summary>Launches an agent whose replica uses that server.</summary>
    internal static AgentLaunchOptions Launch => new([], [], ["--set", $"broker.replicaExecutable={Server}"]);

    /// <summary>Starts agents that can be replicas, and waits until they share a view.</summary>
    internal static async Task AddCandidatesAsync(this TestSwarm swarm, params string[] names)
    {
        foreach (string name in names)
        {
            await swarm.AddAsync(name, Launch);
        }

        await swarm.WaitForCommonViewAsync([.. swarm.Agents.Select(agent => agent.Name)]);
    }

    /// <summary>Runs a <c>swarm pool</c> command through an agent.</summary>
    internal static async Task<CommandResult> PoolAsync(this TestSwarm swarm, string agent, params string[] arguments)
    {
        await using ChildProgram program = swarm.Home.Start(["pool", .. arguments, "--agent", agent, "-o", "json"]);
        return await program.WaitAsync(Timeout);
    }

    /// <summary>Waits until an agent reports that the log is on exactly these agents, and returns the leader.</summary>
    internal static async Task<string> WaitForCopiesAsync(this TestSwarm swarm, string agent, params string[] replicas)
    {
        string leader = "";
        await Until.HoldsAsync(
            async () =>
            {
                CommandResult status = await swarm.PoolAsync(agent, "status");
                if (status.ExitCode != 0 || status.Json.GetProperty("warnings").GetArrayLength() > 0)
                {
                    return false;
                }

                leader = status.Json.GetProperty("leader").GetString()!;
                JsonElement[] copies = [.. status.Json.GetProperty("replicas").EnumerateArray()];
                return copies.Select(copy => copy.GetProperty("agent").GetString()).SequenceEqual(replicas.Order())
                    && copies.All(copy => copy.GetProperty("lag").GetInt64() == 0);
            },
            Timeout,
            $"{agent} reports complete copies on {string.Join(", ", replicas)}");
        return leader;
    }

    /// <summary>Kills an agent and its servers, as the loss of its host would.</summary>
    internal static async Task KillHostAsync(this TestAgent agent)
    {
        await agent.KillAsync();
        await Processes.EndAsync(Path.Combine(agent.StateFolder, "replica-"));
        await Processes.EndAsync(Path.Combine(agent.StateFolder, "broker"));
    }
}
