using Swarm.IntegrationTests.Movers;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Staging;

/// <summary>Whether a file may be executed does not depend on the agent that reads it.</summary>
public sealed class ExecutableInputTests
{
    private static readonly byte[] s_tool = [.. "#!/bin/sh\necho ran > made\n"u8];

    [Fact]
    public async Task The_execute_bit_is_the_same_at_every_agent()
    {
        await using TestNet net = TestNet.Create();
        TestSite[] sites = [net.Add("alpha"), net.Add("beta")];
        sites[0].Write("bin/tool", "#!/bin/sh\necho ran > made\n", executable: true);
        sites[0].Write("data", "1");
        foreach (TestSite site in sites)
        {
            await site.Succeed(Orders.Single(
                Orders.Sh("run", "./tool && test ! -x data", "made").Reads("alpha://bin/tool", "alpha://data")));
        }
    }

    [RequiresTool("rsync")]
    public async Task A_program_found_by_its_digest_keeps_its_execute_bit()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        File.SetUnixFileMode(host.Write("tool", s_tool), (UnixFileMode)0x1ed);
        await using TestNet net = new() { Movers = new MoverOptions { RsyncPasswordFile = host.PasswordFile } };
        ActivitySpec run = Orders.Sh("run", "./tool", "made").Reads(
            $"{host.Ref("tool")}#sha256={Digest.Of(s_tool)}");
        TestSite alpha = net.Add("alpha");
        await alpha.Succeed(Orders.Single(run));

        await alpha.Succeed(Orders.Single(run));
        await net.Add("beta").Succeed(Orders.Single(run));

        Assert.Single(net.Opened);
    }
}
