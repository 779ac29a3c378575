using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Security.Tls;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>Running out of file descriptors. The limit is process-wide, so this test runs alone.</summary>
[CollectionDefinition(nameof(NoDescriptorsTests), DisableParallelization = true)]
[Collection(nameof(NoDescriptorsTests))]
public sealed class NoDescriptorsTests
{
    private const int OpenFiles = 7;

    [Fact]
    public void Opening_the_datagram_socket_returns_null_without_descriptors()
    {
        byte[] key = RandomNumberGenerator.GetBytes(DatagramCipher.KeyBytes);

        // Binding to a non-local address loads the code for the failure path while files can still be opened.
        Assert.Null(LinkDatagrams.TryOpen(new IPEndPoint(IPAddress.Parse("192.0.2.1"), 0), key));
        Assert.Equal(0, GetLimit(OpenFiles, out Limit before));
        LinkDatagrams? opened;
        Assert.Equal(0, SetLimit(OpenFiles, before with { Soft = 0 }));
        try
        {
            opened = LinkDatagrams.TryOpen(new IPEndPoint(IPAddress.Loopback, 0), key);
        }
        finally
        {
            _ = SetLimit(OpenFiles, before);
        }

        Assert.Null(opened);
    }

    [DllImport("libc", EntryPoint = "getrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetLimit(int resource, out Limit limit);

    [DllImport("libc", EntryPoint = "setrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetLimit(int resource, in Limit limit);

    [StructLayout(LayoutKind.Sequential)]
    private record struct Limit(ulong Soft, ulong Hard);
}
