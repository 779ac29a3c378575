using Swarm.Sdk;

namespace Swarm.Dashboard.Server;

/// <summary>A client of several agents of one swarm that also fails over from an agent that hangs.</summary>
public sealed class AgentConnection : IDisposable
{
    private static readonly TimeSpan s_probeTimeout = TimeSpan.FromSeconds(10);

    private AgentConnection(IReadOnlyList<AgentAddress> addresses, TimeProvider time) =>
        (Addresses, Time, Client) = (addresses, time, SwarmClient.Connect(addresses));

    public IReadOnlyList<AgentAddress> Addresses { get; }

    /// <summary>What a suggested command needs to reach the same swarm, such as <c> --local</c>.</summary>
    public string AgentFlag { get; set; } = "";

    internal SwarmClient Client { get; }

    internal TimeProvider Time { get; }

    /// <summary>Connects to the chosen agents, and to those of the others that belong to the same swarm.</summary>
    /// <exception cref="SwarmException">None of the chosen agents answers.</exception>
    public static async Task<AgentConnection> OpenAsync(
        IReadOnlyList<AgentAddress> chosen, IEnumerable<AgentAddress> others, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using AgentConnection first = new(chosen, time);
        await first.SelectAsync(cancellationToken);
        string swarm = (await first.Client.StatusAsync(cancellationToken)).SwarmId;
        AgentAddress[] candidates = [.. others.ExceptBy(chosen.Select(agent => agent.Uri), agent => agent.Uri)];
        string?[] swarms = await Task.WhenAll(candidates.Select(async agent =>
        {
            using SwarmClient client = SwarmClient.Connect([agent]);
            return (await Pages.Fetched.OfAsync(client.StatusAsync, time, cancellationToken)).Value?.SwarmId;
        }));
        return new AgentConnection([.. chosen, .. candidates.Where((_, i) => swarms[i] == swarm)], time);
    }

    public void Dispose() => Client.Dispose();

    /// <summary>Makes the client use an agent that answers.</summary>
    /// <exception cref="SwarmException">None does.</exception>
    internal async Task SelectAsync(CancellationToken cancellationToken)
    {
        for (int tries = 0; tries < Addresses.Count; tries++)
        {
            string asked = Client.Agent;
            using CancellationTokenSource late = new(s_probeTimeout, Time);
            using CancellationTokenSource limit =
                CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
            try
            {
                await Client.Connection.SelectReachableAsync(limit.Token);
                return;
            }
            catch (Exception) when (limit.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();

                // Another request may have failed over already.
                if (Client.Agent == asked)
                {
                    Client.Connection.FailOver();
                }
            }
        }

        throw new SwarmException(
            ErrorCode.PeerUnreachable,
            $"No agent answers at {string.Join(", ", Addresses)} within {s_probeTimeout.TotalSeconds} s. Check it "
            + "with 'swarm agent status', or name another with --agent.");
    }
}
