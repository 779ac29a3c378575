using System.Net.Sockets;

namespace Swarm.Agent.Runtime;

/// <summary>Opens the successive connections of one NATS client, on a path of its choice.</summary>
internal interface IBrokerDialer
{
    /// <summary>Closes the previous connection and opens the next, to this server or another of the same log.</summary>
    ValueTask<Socket> ConnectAsync(Uri broker, CancellationToken cancellationToken);

    /// <summary>Reports that the broker has accepted the newest connection.</summary>
    void OnOpened();
}
