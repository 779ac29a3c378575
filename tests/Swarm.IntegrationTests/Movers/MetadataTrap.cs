using System.Net;
using System.Net.Sockets;

namespace Swarm.IntegrationTests.Movers;

/// <summary>Points the AWS SDK's instance metadata address at a loopback socket, and notices any call to it.</summary>
internal static class MetadataTrap
{
    private static readonly Lazy<TcpListener> s_listener = new(() =>
    {
        TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_SERVICE_ENDPOINT", $"http://{listener.LocalEndpoint}");
        return listener;
    });

    /// <summary>Sets the trap, and asserts that it has had no call.</summary>
    internal static void Check() => Xunit.Assert.False(s_listener.Value.Pending(), "the metadata service was called");
}
