using System.Net.Sockets;
using Swarm.Agent.Control;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class OwnerSocketTests
{
    [Fact]
    public void A_unix_socket_is_owner_only_as_soon_as_it_is_bound()
    {
        string path = Path.Combine(Path.GetTempPath(), $"swarm-{Guid.NewGuid():N}.sock");

        using Socket socket = OwnerSocket.Bind(new UnixDomainSocketEndPoint(path));
        UnixFileMode mode = File.GetUnixFileMode(path);
        File.Delete(path);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, mode);
    }
}
