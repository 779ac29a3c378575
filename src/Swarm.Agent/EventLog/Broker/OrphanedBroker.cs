namespace Swarm.Agent.EventLog.Broker;

/// <summary>A broker left running by an agent, because other agents use it or because the agent was killed.</summary>
public static class OrphanedBroker
{
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The process id of the broker in an agent's state folder; null if none is running.</summary>
    public static int? Find(string stateFolder)
    {
        using ServerProcess? server = ServerProcess.TryAdopt(new BrokerFiles(stateFolder));
        return server?.Pid;
    }

    /// <summary>Stops the broker even if it has clients, killing it after 10 s, and waits for it to exit.</summary>
    /// <exception cref="SwarmException">The process survived SIGKILL.</exception>
    public static async Task EndAsync(string stateFolder, TimeProvider time, CancellationToken cancellationToken)
    {
        using ServerProcess? server = ServerProcess.TryAdopt(new BrokerFiles(stateFolder));
        await (server?.StopAsync(s_stopTimeout, time, cancellationToken) ?? Task.CompletedTask);
    }
}
