using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

public sealed class LiveFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_read_starts_at_its_offset()
    {
        File.WriteAllText(_path, "0123456789");
        using SafeFileHandle file = LiveFile.Open(FileCalls.RealPath(_path)!);
        byte[] read = new byte[3];

        RandomAccess.Read(file, read, 5);

        Assert.Equal("567"u8, read);
    }
}
