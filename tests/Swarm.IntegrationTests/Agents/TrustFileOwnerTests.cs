using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

public sealed class TrustFileOwnerTests
{
    [RequiresTool("chown", AsRoot = true)]
    public void A_file_that_root_replaces_stays_readable_for_its_owner()
    {
        using TempFolder folder = new();
        string path = folder.Write("trust.json", "old");
        ToolDaemon.Run("chown", "1234:5678", path);

        DurableFile.Replace(path, "new", keepsOwner: true);

        Assert.Equal((1234u, 5678u), FileCalls.OwnerOf(path));
        Assert.Equal("new", File.ReadAllText(path));
    }
}
